// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.Role;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.Metadata.Decision;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Conditions that a change of users and rules must keep. They are part of the command, so that
 * concurrent changes cannot break one together.
 */
final class AccessInvariants {
    private AccessInvariants() {}

    /** Returns true if there is neither a user nor a rule, so that clients may do everything. */
    static boolean isOpen(MetadataImage image) {
        return image.users().isEmpty() && image.rules().isEmpty();
    }

    /** Returns a decision that is refused if it removes the last user or rule. */
    static Decision<Void> keepingClosed(Decision<Void> decision) {
        return image -> {
            Change<Void> change = decision.decide(image);
            if (!isOpen(image) && isOpen(Metadata.after(image, change))) {
                throw new RefusedException(
                        Reason.INVALID_REQUEST,
                        "no user and no rule would remain, so that every client could do"
                                + " everything: add another user or rule first");
            }
            return change;
        };
    }

    /**
     * Returns a decision that is refused if it leaves a tenant without its last administrator.
     *
     * @param tenant null to accept that
     */
    static Decision<Void> keepingAdministrator(@Nullable TenantId tenant, Decision<Void> decision) {
        return image -> {
            Change<Void> change = decision.decide(image);
            if (tenant != null && change.records().stream().anyMatch(AccessInvariants::isRemoval)) {
                MetadataImage after = Metadata.after(image, change);
                List<String> before = administrators(image, tenant);
                if (!before.isEmpty()
                        && administrators(after, tenant).stream()
                                .allMatch(
                                        it ->
                                                isStored(image, tenant, it)
                                                        && !isStored(after, tenant, it))) {
                    throw new RefusedException(
                            Reason.INVALID_REQUEST,
                            "'%s' is the last administrator: give that role to another user first"
                                    .formatted(before.getFirst()));
                }
            }
            return change;
        };
    }

    private static boolean isRemoval(MetadataRecord record) {
        return record instanceof MetadataRecord.RuleRemoved
                || record instanceof MetadataRecord.UserRemoved;
    }

    /** Returns the names that have the role, whether or not they are those of stored users. */
    static List<String> administrators(MetadataImage image, TenantId tenant) {
        return image.rules().values().stream()
                .filter(it -> it.resourceType() == ResourceType.USER && it.tenant().equals(tenant))
                .map(RulePrincipals::name)
                .distinct()
                .filter(it -> Roles.held(image, tenant, it).contains(Role.ADMINISTRATOR))
                .toList();
    }

    private static boolean isStored(MetadataImage image, TenantId tenant, String name) {
        return image.users().find(new MetadataImage.UserKey(tenant, name)) != null;
    }
}
