// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;

import java.util.List;

/**
 * Distinguishes a connector from earlier ones of its name, by the version of the metadata at its
 * creation. A connector of an earlier release has the serial 0.
 */
final class ConnectorSerials {
    /** The owner of the definitions. No plugin can have this id. */
    private static final String OWNER = "/connector-serials";

    private ConnectorSerials() {}

    static long of(MetadataImage image, String connector) {
        String text = image.definitions().find(new DefinitionKey(OWNER, connector));
        return text == null ? 0 : Long.parseLong(text);
    }

    static MetadataRecord creation(MetadataImage image, String connector) {
        return new DefinitionPut(OWNER, connector, Long.toString(image.version() + 1));
    }

    static List<MetadataRecord> removal(MetadataImage image, String connector) {
        return of(image, connector) == 0
                ? List.of()
                : List.of(new DefinitionRemoved(OWNER, connector));
    }
}
