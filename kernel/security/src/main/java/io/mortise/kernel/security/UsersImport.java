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
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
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
        addAndLog(file);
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
     * @param administrator the user that the environment defines, or null; it keeps its rules
     */
    public void replaceAll(UsersFile file, @Nullable String administrator) {
        MetadataImage before = metadata.image();
        var differences = new UsersFileDifferences(file, before, security, administrator);
        // Adding comes first, because a broker without any user or rule allows everything.
        addAndLog(file);
        List<StoredUser> changed = new ArrayList<>();
        for (NewUser user : file.users()) {
            StoredUser stored = find(before, user);
            Match match = stored == null ? Match.SAME : differences.compare(user, stored);
            store(user, match == Match.SAME ? null : users.putting(stored(user)), user.groups());
            if (match == Match.DIFFERENT) {
                changed.add(stored);
            }
        }
        log("Set the secrets of {} to those of users.yaml", changed, UsersImport::describe);
        List<StoredUser> extraUsers = differences.extraUsers();
        extraUsers.forEach(
                user -> Stages.join(users.update(user.tenant(), user.name(), _ -> null)));
        log("Removed {}, which is not in users.yaml", extraUsers, UsersImport::describe);
        List<AccessRule> extraRules = differences.extraRules();
        // Denials go last, so that no rule that they limit outlasts them.
        extraRules.stream()
                .sorted(Comparator.comparing(UsersImport::denies))
                .forEach(rule -> Stages.join(rules.change(List.of(rule), List.of())));
        log("Removed {}, which is not in users.yaml", extraRules, UsersImport::describe);
    }

    private void addAndLog(UsersFile file) {
        List<AccessRule> missing =
                file.rules().stream().distinct().filter(it -> rules.find(it.id()) == null).toList();
        log("Added {} from users.yaml", add(file), UsersImport::describe);
        log("Added {} from users.yaml", missing, UsersImport::describe);
        for (AccessRule rule : missing) {
            if (rule.patternType() == PatternType.FILTER && rules.find(literalId(rule)) != null) {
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
        file.rules().stream().filter(UsersImport::denies).forEach(it -> Stages.join(rules.add(it)));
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
        file.rules().stream().filter(it -> !denies(it)).forEach(it -> Stages.join(rules.add(it)));
        return added;
    }

    private static boolean denies(AccessRule rule) {
        return rule.effect() == AccessRule.Effect.DENY;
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
