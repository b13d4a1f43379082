// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataImage.UserKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.UserStore;

import java.util.List;

/**
 * The stored numbers that tell successive users of one name apart. A user's number is the version
 * of the metadata that has created it, and is removed with the user.
 */
public final class UserSerials {
    /** The owner of the definitions. No plugin can have this id. */
    private static final String OWNER = "/user-serials";

    private UserSerials() {}

    /** Implements {@link UserStore#serial}. */
    public static long of(MetadataImage image, Principal user) {
        if (user.anonymous()
                || image.users().find(new UserKey(user.tenant(), user.name())) == null) {
            return UserStore.NOT_STORED;
        }
        String text = image.definitions().find(key(user));
        return text == null ? 0 : Long.parseLong(text);
    }

    /** Returns the record that accompanies the creation of a user. */
    static MetadataRecord creation(MetadataImage image, Principal user) {
        return new DefinitionPut(OWNER, Membership.name(user), Long.toString(image.version() + 1));
    }

    /** Returns the records that accompany the removal of a user. */
    static List<MetadataRecord> removal(MetadataImage image, Principal user) {
        return image.definitions().find(key(user)) == null
                ? List.of()
                : List.of(new DefinitionRemoved(OWNER, Membership.name(user)));
    }

    private static DefinitionKey key(Principal user) {
        return new DefinitionKey(OWNER, Membership.name(user));
    }
}
