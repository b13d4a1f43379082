// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.config.UsersFileMode;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Supplier;

/**
 * Builds the warnings that the next start will undo a change. Each method is called after the
 * change, may read the file, and returns null if the change is permanent.
 */
public final class UsersFileWarnings {
    private static final String AUTHORITATIVE =
            "users.yaml is authoritative: make this change there too, or the next start undoes it";
    private static final String DEFINITIONS =
            "if the definitionsFile of protocol-amqp has it, remove it there too, or the next start"
                    + " adds it again";

    private final Supplier<@Nullable UsersFile> file;
    private final UsersFileMode mode;
    private final @Nullable String definitionsWarning;

    /**
     * @param file returns the current users.yaml, or null if there is none
     * @param importsDefinitions whether the AMQP plugin has a definitions file, whose users and
     *     rules return at each start if users.yaml is authoritative
     */
    public UsersFileWarnings(
            Supplier<@Nullable UsersFile> file, UsersFileMode mode, boolean importsDefinitions) {
        this.definitionsWarning =
                importsDefinitions && mode == UsersFileMode.AUTHORITATIVE ? DEFINITIONS : null;
        this.file = file;
        this.mode = mode;
    }

    /** Returns true if each start replaces all users and rules with those of the file. */
    public boolean isAuthoritative() {
        return mode == UsersFileMode.AUTHORITATIVE;
    }

    public @Nullable String userRemoved(TenantId tenant, String name) {
        boolean returns =
                isAuthoritative()
                        && current().users().stream()
                                .anyMatch(
                                        it -> it.tenant().equals(tenant) && it.name().equals(name));
        return returns ? AUTHORITATIVE : definitionsWarning;
    }

    public @Nullable String ruleRemoved(String id) {
        boolean returns =
                isAuthoritative() && current().rules().stream().anyMatch(it -> it.id().equals(id));
        return returns ? AUTHORITATIVE : definitionsWarning;
    }

    /** Returns the warning for a new user, or for a new password, signing secret, role or group. */
    public @Nullable String userChanged() {
        return isAuthoritative() ? AUTHORITATIVE : null;
    }

    public @Nullable String rulesAdded(List<AccessRule> added) {
        return mode == UsersFileMode.AUTHORITATIVE && !current().rules().containsAll(added)
                ? AUTHORITATIVE
                : null;
    }

    private UsersFile current() {
        UsersFile current = file.get();
        return current == null ? new UsersFile(List.of(), List.of()) : current;
    }
}
