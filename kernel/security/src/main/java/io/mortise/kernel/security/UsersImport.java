// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.config.UsersFile.NewUser;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.runtime.Stages;
import io.mortise.kernel.security.ImportChanges.UserUpdate;
import io.mortise.kernel.security.SecretComparison.Match;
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
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/**
 * Applies users.yaml to the metadata. The methods block until their changes are committed. They
 * throw a {@link RefusedException} if the metadata is unavailable, if the file has a password and
 * no authenticator that stores passwords is running, or if it makes a password a signing secret.
 */
public final class UsersImport {
    private static final Logger LOG = LoggerFactory.getLogger(UsersImport.class);
    private static final int MAX_LOGGED_PER_KIND = 100;
    private static final int REMOVALS_PER_COMMAND = 500;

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
     * Applies the {@linkplain UsersFileEdits edits} of the file since its last import. An empty
     * file changes nothing. Needs {@link FeatureLevel#SAFE_DEFAULTS}.
     *
     * @param administrator the user that the environment defines, or null; it keeps its rules
     */
    public void applyEdits(UsersFile listed, @Nullable String administrator) {
        if (listed.users().isEmpty() && listed.rules().isEmpty()) {
            return;
        }
        MetadataImage before = metadata.image();
        SuppliedAccess previous = SuppliedAccess.of(before);
        UsersFile file = guarded(listed, it -> previous.rules().contains(it.id()));
        if (isUnchanged(file, previous)) {
            return;
        }
        var differences = new UsersFileDifferences(file, before, security, administrator);
        var edits = new UsersFileEdits(file, before, previous, differences);
        apply(edits.changes());
        edits.supplied(encodedDigest(file)).store(metadata);
        if (previous.digest() == null) {
            log(
                    "Stored, but not in users.yaml: {}",
                    differences.extraUsers(),
                    it -> describe(principal(it)));
            log(
                    "Stored, but not in users.yaml: {}",
                    differences.extraRules(),
                    UsersImport::describe);
        }
    }

    private UsersFile guarded(UsersFile file, Predicate<AccessRule> removable) {
        var guard = new CutOffGuard(file, metadata.image(), removable);
        List<AccessRule> kept = guard.keptRules();
        if (!kept.isEmpty()) {
            LOG.warn(
                    "users.yaml lifts restrictions, but may be cut off. If it is complete, add"
                            + " '...' as its last line, and restart");
            log("Keeping the {}", kept, UsersImport::describe);
        }
        return guard.guardedFile();
    }

    private boolean isUnchanged(UsersFile file, SuppliedAccess previous) {
        String digest = previous.digest();
        return digest != null
                && SecretComparison.ofPassword(
                                security, file.digest(), StoredCredential.parse(digest))
                        == Match.SAME;
    }

    /** One slow hash of the whole file saves the next start from checking each password. */
    private String encodedDigest(UsersFile file) {
        return file.users().stream().allMatch(it -> it.password() == null)
                ? ""
                : Objects.requireNonNullElse(
                        security.encode(file.digest().getBytes(StandardCharsets.UTF_8)), "");
    }

    /**
     * Makes the stored users and rules equal to those of the file.
     *
     * @param administrator the user that the environment defines, or null; it keeps its rules
     */
    public void replaceAll(UsersFile listed, @Nullable String administrator) {
        UsersFile file = guarded(listed, it -> !it.equals(PLACEHOLDER));
        var differences = new UsersFileDifferences(file, metadata.image(), security, administrator);
        List<UserUpdate> updates = new ArrayList<>();
        for (NewUser user : file.users()) {
            StoredUser stored = users.find(user.tenant(), user.name());
            boolean same = stored != null && differences.compare(user, stored) == Match.SAME;
            updates.add(
                    new UserUpdate(
                            principal(user),
                            same ? null : differences.encode(user),
                            user.groups()));
        }
        List<Principal> extraUsers =
                differences.extraUsers().stream().map(UsersImport::principal).toList();
        apply(new ImportChanges(updates, extraUsers, file.rules(), differences.extraRules()));
        SuppliedAccess.NONE.store(metadata);
        forgetDefinitionsFile();
    }

    /**
     * Makes protocol-amqp import the users of its {@code definitionsFile} again, because they have
     * just been removed. It otherwise skips the entries that it has recorded.
     */
    private void forgetDefinitionsFile() {
        List<MetadataRecord> removals = new ArrayList<>();
        metadata.image()
                .definitions()
                .forEach(
                        (key, _) -> {
                            if (key.plugin().equals("protocol-amqp")
                                    && key.name().startsWith("imported/")) {
                                removals.add(
                                        new MetadataRecord.DefinitionRemoved(
                                                key.plugin(), key.name()));
                            }
                        });
        removals.stream()
                .gather(Gatherers.windowFixed(REMOVALS_PER_COMMAND))
                .forEach(it -> Stages.join(metadata.change(_ -> Metadata.Change.of(it))));
    }

    /** Adds the missing users and rules, and records nothing. */
    public void add(UsersFile file) {
        var differences = new UsersFileDifferences(file, metadata.image(), security, null);
        List<UserUpdate> missing =
                file.users().stream()
                        .filter(it -> users.find(it.tenant(), it.name()) == null)
                        .map(
                                it ->
                                        new UserUpdate(
                                                principal(it), differences.encode(it), it.groups()))
                        .toList();
        apply(new ImportChanges(missing, List.of(), file.rules(), List.of()));
    }

    /**
     * No intermediate state allows a request that both the old and the new state deny. The rules
     * are first narrowed to the denials of either state and the allowing rules common to both. Each
     * user then changes in one command, so it has either its old secrets and groups with at most
     * its old rights, or its new ones with at most its new rights. Only then are the rules widened
     * to the new ones. A right that moves from one rule to another is missing in between.
     */
    private void apply(ImportChanges changes) {
        for (UserUpdate update : changes.updatedUsers()) {
            StoredCredential credential = update.credential();
            if (credential != null) {
                security.signingSecrets().check(update.user().name(), credential);
            }
        }
        MetadataImage before = metadata.image();
        List<AccessRule> missingRules =
                changes.addedRules().stream()
                        .distinct()
                        .filter(it -> rules.find(it.id()) == null)
                        .toList();
        boolean mayBecomeOpen =
                before.users().size() == changes.removedUsers().size()
                        && !(changes.removedRules().isEmpty() && changes.removedUsers().isEmpty());

        addRules(mayBecomeOpen ? List.of(PLACEHOLDER) : List.of(), Effect.DENY);
        addRules(missingRules, Effect.DENY);
        removeRules(changes.removedRules(), Effect.ALLOW);
        storeUsers(changes.updatedUsers());
        changes.removedUsers().forEach(this::remove);
        addRules(missingRules, Effect.ALLOW);
        removeRules(changes.removedRules(), Effect.DENY);
        removeRules(List.of(PLACEHOLDER), Effect.DENY);

        logAddedRules(missingRules, before);
        log(
                "Removed {}, which is not in users.yaml",
                changes.removedUsers(),
                UsersImport::describe);
        log(
                "Removed {}, which is not in users.yaml",
                changes.removedRules(),
                UsersImport::describe);
    }

    /** Removes only the user, because the import decides which of its rules stay. */
    private void remove(Principal user) {
        if (users.find(user.tenant(), user.name()) != null) {
            Metadata.Decision<Void> removal =
                    MetadataUsers.removing(user.tenant(), user.name(), true);
            Stages.join(metadata.change(AccessInvariants.keepingClosed(removal)));
        }
    }

    private void storeUsers(List<UserUpdate> updates) {
        List<Principal> added = new ArrayList<>();
        List<Principal> changed = new ArrayList<>();
        for (UserUpdate update : updates) {
            Principal user = update.user();
            if (update.credential() != null) {
                (users.find(user.tenant(), user.name()) == null ? added : changed).add(user);
            }
            store(update);
        }
        log("Added {} from users.yaml", added, UsersImport::describe);
        log("Set the secrets of {} to those of users.yaml", changed, UsersImport::describe);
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
     */
    private void store(UserUpdate update) {
        Principal user = update.user();
        List<Metadata.Decision<Void>> steps = new ArrayList<>();
        StoredCredential credential = update.credential();
        if (credential != null) {
            steps.add(users.putting(new StoredUser(user.tenant(), user.name(), credential.text())));
        }
        boolean changesGroups = !update.groups().equals(storedGroups(user));
        if (changesGroups) {
            steps.add(security.memberships().assigning(user, update.groups()));
        }
        if (!steps.isEmpty()) {
            Stages.join(metadata.changeAll(steps));
        }
        if (changesGroups) {
            LOG.info(
                    "Set the groups of user '{}' to {} from users.yaml",
                    user.name(),
                    new TreeSet<>(update.groups()));
        }
    }

    /** A new user does not inherit the groups of an external user of its name. */
    private Set<String> storedGroups(Principal user) {
        return users.find(user.tenant(), user.name()) == null
                ? Set.of()
                : Set.copyOf(Membership.groups(metadata.image(), user));
    }

    private static Principal principal(NewUser user) {
        return new Principal(user.tenant(), user.name(), false);
    }

    private static Principal principal(StoredUser user) {
        return new Principal(user.tenant(), user.name(), false);
    }

    private static <T> void log(String format, List<T> items, Function<T, String> describe) {
        items.stream()
                .limit(MAX_LOGGED_PER_KIND)
                .forEach(it -> LOG.info(format, describe.apply(it)));
        if (items.size() > MAX_LOGGED_PER_KIND) {
            LOG.info("The same applies to {} more", items.size() - MAX_LOGGED_PER_KIND);
        }
    }

    private static String describe(Principal user) {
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
}
