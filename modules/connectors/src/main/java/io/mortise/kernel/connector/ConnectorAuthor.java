// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.List;

/**
 * The user for whom a connector acts, and its format as a definition in the metadata.
 *
 * @param tenant the user's tenant, which need not be the connector's
 * @param host the address from which the user has defined the connector
 * @param serial see {@link io.mortise.spi.security.UserStore#serial}
 * @param groups the groups of a user who is not stored, which the broker forgets after its last
 *     connection
 * @param copiedBack the topics that a link may read in order to copy them to its source
 */
public record ConnectorAuthor(
        String tenant,
        String user,
        boolean anonymous,
        String host,
        long serial,
        List<String> groups,
        List<String> copiedBack) {
    /** The owner of the definitions. No plugin can have this id. */
    private static final String OWNER = "/connector-authors";

    private static final ObjectMapper JSON = new ObjectMapper();

    public ConnectorAuthor {
        groups = List.copyOf(groups);
        copiedBack = List.copyOf(copiedBack);
    }

    public Principal principal() {
        return new Principal(new TenantId(tenant), user, anonymous);
    }

    /** Returns the author of a connector, or null if it is older than the record of authors. */
    public static @Nullable ConnectorAuthor find(MetadataImage image, String connector) {
        String text = image.definitions().find(new DefinitionKey(OWNER, connector));
        try {
            return text == null ? null : JSON.readValue(text, ConnectorAuthor.class);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("the author of a connector is not valid JSON", e);
        }
    }

    /** Returns true if a record changes or removes the author of a connector. */
    public static boolean isChangedBy(MetadataRecord record) {
        return (record instanceof DefinitionPut put && put.plugin().equals(OWNER))
                || (record instanceof DefinitionRemoved it && it.plugin().equals(OWNER));
    }

    MetadataRecord put(String connector) {
        return new DefinitionPut(OWNER, connector, JSON.valueToTree(this).toString());
    }

    /** Returns the records that remove the author of a connector; none if it has none. */
    static List<MetadataRecord> removal(MetadataImage image, String connector) {
        return find(image, connector) == null
                ? List.of()
                : List.of(new DefinitionRemoved(OWNER, connector));
    }
}
