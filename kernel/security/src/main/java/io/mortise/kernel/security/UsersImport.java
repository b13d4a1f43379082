// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.config.UsersFile.NewUser;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.UserKey;
import io.mortise.kernel.runtime.Stages;
import io.mortise.kernel.security.SecretComparison.Match;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Applies users.yaml to the metadata. The methods block until their changes are committed. They
 * throw a {@link RefusedException} if the metadata is unavailable, or if the file has a password
 * and no authenticator that stores passwords is running.
 */
public final class UsersImport {
    private static final Logger LOG = LoggerFactory.getLogger(UsersImport.class);
    private static final int MAX_LOGGED_PER_KIND = 100;

    /**
     * A temporary rule that keeps access control active, because a broker without any user or rule
     * allows everything. If an import is interrupted, the next one removes this rule.
     */
    private static final AccessRule PLACEHOLDER =
            AccessRule.of(
                    TenantId.DEFAULT,
                    Effect.DENY,
                    "User:ANONYMOUS",
                    "*",
                    ResourceType.TOPIC,
                    PatternType.LITERAL,
                    "users-yaml-import-in-progress",
                    Operation.READ);

    /**
     * The prepared change for one user of the file.
     *
     * @param match how the stored secrets compare with the file's, or null for a new user
     * @param next the user to store, or null to keep the stored secrets
     */
    private record UserUpdate(NewUser user, @Nullable Match match, @Nullable StoredUser next) {}

    private final Metadata metadata;
    private final MetadataUsers users;
    private final AccessRules rules;
    private final BrokerSecurity security;

    public UsersImport(Metadata metadata, BrokerSecurity security) {
        this.metadata = metadata;
        this.users = MetadataUsers.forConfiguredUsers(metadata);
        this.rules = new AccessRules(metadata);
        this.security = security;
    }

    /**
     * Adds what is missing, and logs all other differences.
     *
     * @param administrator the user that the environment defines, or null
     * @param background compares the passwords, which is too slow for the start
     */
    public void addAndReport(UsersFile file, @Nullable String administrator, Executor background) {
        MetadataImage before = metadata.image();
        List<AccessRule> missingRules = missingRules(file);
        log("Added {} from users.yaml", add(file), UsersImport::describe);
        logAddedRules(missingRules, before);
        var differences = new UsersFileDifferences(file, metadata.image(), security, administrator);
        log("Stored, but not in users.yaml: {}", differences.extraUsers(), UsersImport::describe);
        log("Stored, but not in users.yaml: {}", differences.extraRules(), UsersImport::describe);
        List<NewUser> existing =
                file.users().stream().filter(user -> find(before, user) != null).toList();
        background.execute(() -> reportSecrets(existing, differences));
    }

    private void reportSecrets(List<NewUser> existing, UsersFileDifferences differences) {
        for (NewUser user : existing) {
            if (Thread.currentThread().isInterrupted()) {
                return; // The broker is stopping.
            }
            StoredUser stored = users.find(user.tenant(), user.name());
            if (stored != null && differences.compare(user, stored) == Match.DIFFERENT) {
                LOG.warn(
                        "The password or signing secret of {} differs from users.yaml. The stored"
                                + " one stays valid. Change it with 'mortise user put', or set"
                                + " security.usersFile to 'authoritative'.",
                        describe(stored));
            }
        }
    }

    /**
     * Makes the stored users and rules equal to those of the file.
     *
     * <p>No intermediate state allows a request that both the old and the new state deny. The rules
     * are first narrowed to the denials of either state and the allowing rules common to both. Each
     * user then changes in one command, so it has either its old secrets and groups with at most
     * its old rights, or its new ones with at most its new rights. Only then are the rules widened
     * to those of the file. A right that moves from one rule to another is missing in between.
     *
     * @param administrator the user that the environment defines, or null; it keeps its rules
     */
    public void replaceAll(UsersFile file, @Nullable String administrator) {
        MetadataImage before = metadata.image();
        var differences = new UsersFileDifferences(file, before, security, administrator);
        List<AccessRule> missingRules = missingRules(file);
        List<AccessRule> extraRules = differences.extraRules();
        List<StoredUser> extraUsers = differences.extraUsers();
        // Hashing is slow and can fail, so it is done before any right is withdrawn.
        List<UserUpdate> updates =
                file.users().stream()
                        .map(it -> prepare(it, find(before, it), differences))
                        .toList();
        boolean mayBecomeOpen =
                (before.users().isEmpty() || file.users().isEmpty())
                        && !(extraRules.isEmpty() && extraUsers.isEmpty())
                        && file.rules().stream().noneMatch(it -> it.effect() == Effect.DENY);
        List<AccessRule> placeholder = mayBecomeOpen ? List.of(PLACEHOLDER) : List.of();

        addRules(placeholder, Effect.DENY);
        addRules(file.rules(), Effect.DENY);
        removeRules(extraRules, Effect.ALLOW);
        replaceUsers(updates, extraUsers);
        addRules(file.rules(), Effect.ALLOW);
        removeRules(extraRules, Effect.DENY);
        removeRules(placeholder, Effect.DENY);

        logAddedRules(missingRules, before);
        log("Removed {}, which is not in users.yaml", extraRules, UsersImport::describe);
    }

    private UserUpdate prepare(
            NewUser user, @Nullable StoredUser current, UsersFileDifferences differences) {
        Match match = current == null ? null : differences.compare(user, current);
        return new UserUpdate(user, match, match == Match.SAME ? null : stored(user));
    }

    private void replaceUsers(List<UserUpdate> updates, List<StoredUser> extraUsers) {
        List<StoredUser> added = new ArrayList<>();
        List<StoredUser> changed = new ArrayList<>();
        for (UserUpdate update : updates) {
            StoredUser next = update.next();
            store(update.user(), next == null ? null : users.putting(next), update.user().groups());
            if (update.match() == null) {
                added.add(next);
            } else if (update.match() == Match.DIFFERENT) {
                changed.add(next);
            }
        }
        log("Added {} from users.yaml", added, UsersImport::describe);
        log("Set the secrets of {} to those of users.yaml", changed, UsersImport::describe);
        extraUsers.forEach(
                user -> Stages.join(users.update(user.tenant(), user.name(), _ -> null)));
        log("Removed {}, which is not in users.yaml", extraUsers, UsersImport::describe);
    }

    private void addRules(List<AccessRule> candidates, Effect effect) {
        candidates.stream()
                .filter(rule -> rule.effect() == effect)
                .forEach(rule -> Stages.join(rules.add(rule)));
    }

    private void removeRules(List<AccessRule> candidates, Effect effect) {
        candidates.stream()
                .filter(rule -> rule.effect() == effect)
                .forEach(rule -> Stages.join(rules.change(List.of(rule), List.of())));
    }

    private List<AccessRule> missingRules(UsersFile file) {
        return file.rules().stream().distinct().filter(it -> rules.find(it.id()) == null).toList();
    }

    private void logAddedRules(List<AccessRule> missing, MetadataImage before) {
        log("Added {} from users.yaml", missing, UsersImport::describe);
        for (AccessRule rule : missing) {
            if (rule.patternType() == PatternType.FILTER
                    && before.rules().find(literalId(rule)) != null) {
                LOG.warn(
                        "The {} of users.yaml takes effect now. Mortise 0.3.0 read its pattern as a"
                                + " literal, which matched nothing.",
                        describe(rule));
            }
        }
    }

    private static String literalId(AccessRule rule) {
        return AccessRule.of(
                        rule.tenant(),
                        rule.effect(),
                        rule.principal(),
                        rule.host(),
                        rule.resourceType(),
                        PatternType.LITERAL,
                        rule.pattern(),
                        rule.operation())
                .id();
    }

    /**
     * Stores a user's credential and groups in one command, so that it cannot log in without the
     * denials of its groups.
     *
     * @param credential the change of the credential, or null to keep it
     */
    private void store(
            NewUser user, Metadata.@Nullable Decision<Void> credential, Set<String> groups) {
        if (groups.equals(storedGroups(user))) {
            if (credential != null) {
                Stages.join(metadata.change(credential));
            }
        } else {
            Metadata.Decision<Void> assignment =
                    security.memberships().assigning(principal(user), groups);
            Stages.join(
                    metadata.changeAll(
                            credential == null
                                    ? List.of(assignment)
                                    : List.of(credential, assignment)));
            LOG.info(
                    "Set the groups of user '{}' to {} from users.yaml",
                    user.name(),
                    new TreeSet<>(groups));
        }
    }

    /** A new user does not inherit the groups of an external user of its name. */
    private Set<String> storedGroups(NewUser user) {
        return users.find(user.tenant(), user.name()) == null
                ? new HashSet<>()
                : new HashSet<>(Membership.groups(metadata.image(), principal(user)));
    }

    private static Principal principal(NewUser user) {
        return new Principal(user.tenant(), user.name(), false);
    }

    /** Adds the missing users, signing secrets, groups and rules, and returns the new users. */
    List<StoredUser> add(UsersFile file) {
        // Denials come first, because stored rules may already allow something to a new user.
        addRules(file.rules(), Effect.DENY);
        List<StoredUser> added = new ArrayList<>();
        for (NewUser user : file.users()) {
            Metadata.Decision<Void> credential = null;
            if (users.find(user.tenant(), user.name()) == null) {
                added.add(stored(user));
                credential = users.putting(added.getLast());
            } else if (user.signingSecret() != null) {
                credential = users.updating(user.tenant(), user.name(), now -> signing(now, user));
            }
            Set<String> groups = storedGroups(user);
            groups.addAll(user.groups());
            store(user, credential, groups);
        }
        addRules(file.rules(), Effect.ALLOW);
        return added;
    }

    private static @Nullable StoredUser find(MetadataImage image, NewUser user) {
        return image.users().find(new UserKey(user.tenant(), user.name()));
    }

    private static <T> void log(String format, List<T> items, Function<T, String> describe) {
        items.stream()
                .limit(MAX_LOGGED_PER_KIND)
                .forEach(it -> LOG.info(format, describe.apply(it)));
        if (items.size() > MAX_LOGGED_PER_KIND) {
            LOG.info("The same applies to {} more", items.size() - MAX_LOGGED_PER_KIND);
        }
    }

    private static String describe(StoredUser user) {
        return "user '" + user.name() + "'" + ofTenant(user.tenant());
    }

    private static String describe(AccessRule rule) {
        return "rule %s (%s %s %s on %s '%s')%s"
                .formatted(
                        rule.id(),
                        rule.effect().name().toLowerCase(Locale.ROOT),
                        rule.principal(),
                        rule.operation().name().toLowerCase(Locale.ROOT),
                        rule.resourceType().name().toLowerCase(Locale.ROOT),
                        rule.pattern(),
                        ofTenant(rule.tenant()));
    }

    private static String ofTenant(TenantId tenant) {
        return tenant.equals(TenantId.DEFAULT) ? "" : " of tenant '" + tenant.name() + "'";
    }

    /** Adds the file's signing secret to a credential that has none. */
    private static @Nullable StoredCredential signing(
            @Nullable StoredCredential now, NewUser user) {
        return now == null || now.signingSecret() != null
                ? now
                : now.withSigningSecret(user.signingSecret());
    }

    private StoredUser stored(NewUser user) {
        StoredCredential stored =
                StoredCredential.NONE
                        .withSigningSecret(user.signingSecret())
                        .withPasswordOf(StoredCredential.parse(password(user)));
        return new StoredUser(user.tenant(), user.name(), stored.text());
    }

    /**
     * Returns the password's stored form, or an empty string for a user with only a signing secret.
     */
    private String password(NewUser user) {
        String credential = user.credential();
        String password = user.password();
        if (credential == null && password == null) {
            return "";
        } else if (credential == null && password != null) {
            credential = security.encode(password.getBytes(StandardCharsets.UTF_8));
        }
        if (credential == null) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the password of user '"
                            + user.name()
                            + "' cannot be stored: no authenticator that stores passwords is"
                            + " running; start one, such as auth-builtin");
        }
        return credential;
    }
}
