// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.config.UsersFileMode;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Builds the warnings that users.yaml will undo a change at the next start. Each method is called
 * after the change, may read the file, and returns null if the change is permanent.
 */
public final class UsersFileWarnings {
    private static final String AUTHORITATIVE =
            "users.yaml is authoritative: make this change there too, or the next start undoes it";
    private static final String DEFINITIONS =
            "if the definitionsFile of protocol-amqp has it, remove it there too, or the next start"
                    + " adds it again";

    private final Supplier<@Nullable UsersFile> file;
    private final UsersFileMode mode;
    private final AccessRules rules;
    private final @Nullable String definitionsWarning;

    /**
     * @param file returns the current users.yaml, or null if there is none
     * @param importsDefinitions whether the AMQP plugin imports users and rules at each start
     */
    public UsersFileWarnings(
            Supplier<@Nullable UsersFile> file,
            UsersFileMode mode,
            AccessRules rules,
            boolean importsDefinitions) {
        this.definitionsWarning = importsDefinitions ? DEFINITIONS : null;
        this.file = file;
        this.mode = mode;
        this.rules = rules;
    }

    /** Returns true if each start replaces all users and rules with those of the file. */
    public boolean isAuthoritative() {
        return mode == UsersFileMode.AUTHORITATIVE;
    }

    public @Nullable String userRemoved(TenantId tenant, String name) {
        boolean listed =
                current().users().stream()
                        .anyMatch(user -> user.tenant().equals(tenant) && user.name().equals(name));
        return listed
                ? "users.yaml has the user '%s': remove it there too, or the next start adds it again"
                        .formatted(name)
                : definitionsWarning;
    }

    public @Nullable String ruleRemoved(String id) {
        return current().rules().stream().anyMatch(rule -> rule.id().equals(id))
                ? "users.yaml has this rule: remove it there too, or the next start adds it again"
                : definitionsWarning;
    }

    /** Returns the warning for a new user, or for a new password, signing secret or role. */
    public @Nullable String userChanged(TenantId tenant, String name, boolean roleChanged) {
        if (mode == UsersFileMode.AUTHORITATIVE) {
            return AUTHORITATIVE;
        }
        boolean rulesReturn =
                roleChanged
                        && current().rules().stream()
                                .filter(rule -> rule.tenant().equals(tenant))
                                .filter(rule -> rule.principal().equals(AccessRule.USER + name))
                                .anyMatch(rule -> rules.find(rule.id()) == null);
        return rulesReturn
                ? ("users.yaml gives '%s' a role or rules that the user does not have now: change"
                                + " them there too, or the next start adds them again")
                        .formatted(name)
                : null;
    }

    /** Returns the warning for a user whose groups were set. */
    public @Nullable String groupsChanged(TenantId tenant, String name, Set<String> groups) {
        boolean groupsReturn =
                current().users().stream()
                        .filter(user -> user.tenant().equals(tenant) && user.name().equals(name))
                        .anyMatch(user -> !groups.containsAll(user.groups()));
        return groupsReturn
                ? "users.yaml gives '%s' further groups: remove them there too, or the next start adds them again"
                        .formatted(name)
                : null;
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
