// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static java.util.stream.Collectors.toSet;

import io.mortise.kernel.config.Role;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.config.UsersFile.NewUser;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.UserKey;
import io.mortise.kernel.security.ImportChanges.UserUpdate;
import io.mortise.kernel.security.SecretComparison.Match;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the edits of users.yaml since it was last imported. What the file has not changed stays as
 * it is stored, so a change through an API stands until the file changes the same thing. Without a
 * record of an earlier import, nothing is replaced or removed. The constructor checks each password
 * in the file, which takes as long as a login.
 */
final class UsersFileEdits {
    private static final Logger LOG = LoggerFactory.getLogger(UsersImport.class);

    private final UsersFile file;
    private final MetadataImage image;
    private final SuppliedAccess previous;
    private final UsersFileDifferences differences;

    private final List<UserUpdate> updatedUsers = new ArrayList<>();
    private final Set<Principal> removedUsers = new LinkedHashSet<>();
    private final Set<AccessRule> addedRules = new LinkedHashSet<>();
    private final Set<AccessRule> removedRules = new LinkedHashSet<>();
    private final Map<Principal, SuppliedAccess.User> suppliedUsers = new HashMap<>();
    private final Set<String> suppliedRules = new HashSet<>();

    /** True if an edit was not applied, so that the next import must try it again. */
    private boolean incomplete;

    UsersFileEdits(
            UsersFile file,
            MetadataImage image,
            SuppliedAccess previous,
            UsersFileDifferences differences) {
        this.file = file;
        this.image = image;
        this.previous = previous;
        this.differences = differences;
        file.users().forEach(this::compare);
        for (AccessRule rule : file.rules()) {
            suppliedRules.add(rule.id());
            if (!previous.rules().contains(rule.id())) {
                addedRules.add(rule);
            }
        }
        findRemovals();
        keepLastAdministrator();
        keepAccessControl();
    }

    ImportChanges changes() {
        return new ImportChanges(
                updatedUsers,
                List.copyOf(removedUsers),
                List.copyOf(addedRules),
                List.copyOf(removedRules));
    }

    /** Returns the record to store once the changes are applied. */
    SuppliedAccess supplied(String digest) {
        return new SuppliedAccess(incomplete ? "" : digest, suppliedUsers, suppliedRules);
    }

    private void compare(NewUser user) {
        var principal = new Principal(user.tenant(), user.name(), false);
        StoredCredential stored = storedCredential(principal);
        SuppliedAccess.User before = previous.users().get(principal);
        StoredCredential earlier =
                before == null ? stored : StoredCredential.parse(before.credential());
        Match match =
                earlier == null ? Match.DIFFERENT : differences.comparePassword(user, earlier);
        StoredCredential listed =
                earlier != null && match == Match.SAME
                        ? earlier.withSigningSecret(UsersFileDifferences.signingSecret(user))
                        : differences.encode(user);
        suppliedUsers.put(
                principal,
                new SuppliedAccess.User(listed.text(), user.groups().stream().sorted().toList()));

        if (stored == null) {
            if (before == null || !listed.equals(earlier)) {
                updatedUsers.add(new UserUpdate(principal, listed, user.groups()));
            }
            if (before != null && !listed.equals(earlier)) {
                // The user returns after a deletion, which has also removed its rules.
                file.rules().stream()
                        .filter(it -> it.principal().equals(AccessRule.USER + user.name()))
                        .forEach(addedRules::add);
            }
            return;
        }
        StoredCredential next =
                before == null
                        ? adopted(user, stored, listed, match)
                        : edited(
                                stored, StoredCredential.parse(before.credential()), listed, match);
        List<String> earlierGroups = before == null ? List.of() : before.groups();
        Set<String> groups = new HashSet<>(Membership.groups(image, principal));
        earlierGroups.stream().filter(it -> !user.groups().contains(it)).forEach(groups::remove);
        user.groups().stream().filter(it -> !earlierGroups.contains(it)).forEach(groups::add);
        updatedUsers.add(new UserUpdate(principal, next.equals(stored) ? null : next, groups));
    }

    /** Returns the secrets of a stored user, with those replaced that the file has changed. */
    private static StoredCredential edited(
            StoredCredential stored,
            StoredCredential earlier,
            StoredCredential listed,
            Match match) {
        boolean sameSigning = Objects.equals(earlier.signingSecret(), listed.signingSecret());
        return (match == Match.SAME ? stored : listed)
                .withSigningSecret((sameSigning ? stored : listed).signingSecret());
    }

    /** Returns the secrets of a stored user whom the file has not supplied before. */
    private StoredCredential adopted(
            NewUser user, StoredCredential stored, StoredCredential listed, Match match) {
        boolean hasPassword = user.password() != null || user.credential() != null;
        if (previous.digest() != null) {
            StoredCredential next = hasPassword ? stored.withPasswordOf(listed) : stored;
            return listed.signingSecret() == null
                    ? next
                    : next.withSigningSecret(listed.signingSecret());
        }
        StoredCredential next =
                stored.signingSecret() == null
                        ? stored.withSigningSecret(listed.signingSecret())
                        : stored;
        if (match == Match.DIFFERENT
                || !Objects.equals(next.signingSecret(), listed.signingSecret())) {
            LOG.warn(
                    "The password or signing secret of user '{}' differs from users.yaml. The"
                        + " stored one stays valid until you change it there or with 'mortise user"
                        + " put'.",
                    user.name());
        }
        return next;
    }

    private void findRemovals() {
        for (StoredUser user : differences.extraUsers()) {
            var principal = new Principal(user.tenant(), user.name(), false);
            if (previous.users().containsKey(principal)) {
                removedUsers.add(principal);
            }
        }
        Set<AccessRule> grants =
                removedUsers.stream()
                        .flatMap(it -> AccessRules.grantsTo(image, it.tenant(), it.name()).stream())
                        .collect(toSet());
        differences.extraRules().stream()
                .filter(it -> previous.rules().contains(it.id()) || grants.contains(it))
                .forEach(removedRules::add);
    }

    private void keepLastAdministrator() {
        List<String> before = AccessInvariants.administrators(image, TenantId.DEFAULT);
        boolean oneRemains =
                before.stream().anyMatch(this::isAdministratorAfterwards)
                        || addedRules.stream()
                                .map(RulePrincipals::name)
                                .distinct()
                                .anyMatch(this::isAdministratorAfterwards);
        if (!before.isEmpty() && !oneRemains) {
            String name = before.getFirst();
            keep(new Principal(TenantId.DEFAULT, name, false));
            Role.ADMINISTRATOR.rules(TenantId.DEFAULT, name).forEach(this::keep);
            LOG.warn("users.yaml removes the last administrator, '{}', who stays", name);
        }
    }

    private boolean isAdministratorAfterwards(String name) {
        return !removedUsers.contains(new Principal(TenantId.DEFAULT, name, false))
                && Roles.held(TenantId.DEFAULT, name, this::existsAfterwards)
                        .contains(Role.ADMINISTRATOR);
    }

    private boolean existsAfterwards(AccessRule rule) {
        return addedRules.contains(rule)
                || (image.rules().find(rule.id()) != null && !removedRules.contains(rule));
    }

    /**
     * Listeners on a network need a user, and a broker without any user or rule allows everything.
     */
    private void keepAccessControl() {
        if (!updatedUsers.isEmpty() || removedUsers.size() < image.users().size()) {
            return;
        }
        if (!removedUsers.isEmpty()) {
            Principal last = removedUsers.iterator().next();
            keep(last);
            LOG.warn("users.yaml removes the last user, '{}', who stays", last.name());
        } else if (addedRules.isEmpty() && removedRules.size() == image.rules().size()) {
            List.copyOf(removedRules).forEach(this::keep);
            LOG.warn("users.yaml removes the last rules, which stay");
        }
    }

    private void keep(Principal user) {
        if (removedUsers.remove(user)) {
            suppliedUsers.put(user, Objects.requireNonNull(previous.users().get(user)));
            incomplete = true;
        }
    }

    private void keep(AccessRule rule) {
        if (removedRules.remove(rule)) {
            suppliedRules.add(rule.id());
            incomplete = true;
        }
    }

    private @Nullable StoredCredential storedCredential(Principal user) {
        StoredUser stored = image.users().find(new UserKey(user.tenant(), user.name()));
        return stored == null ? null : StoredCredential.parse(stored.credential());
    }
}
