// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.config.ClientResources;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.UserKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.UserPut;
import io.mortise.kernel.metadata.MetadataRecord.UserRemoved;
import io.mortise.kernel.runtime.BackgroundThreads;
import io.mortise.kernel.runtime.CallFailures;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.GeneratedSecret;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ExternalAuthenticator;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.ScramKeys;
import io.mortise.spi.security.ScramLogin;
import io.mortise.spi.security.ScramMechanism;
import io.mortise.spi.security.Security;
import io.mortise.spi.security.SigningKey;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.StampedLock;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Authenticates clients with the plugins' authenticators, and authorizes them with the rules in the
 * metadata.
 */
public final class BrokerSecurity implements Security, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerSecurity.class);

    private final Metadata metadata;
    private final Tenants tenants;
    private final TenantEntry entry;
    private final CopyFreeTopics copyFree;
    private final boolean anonymous;
    private final AuthenticatorChain chain;
    private final SigningSecretGuard signingSecrets;
    private final Memberships memberships;
    private final CpuTaskQueue processors;
    private final Logins logins;
    private final Proofs proofs;
    private final VerifiedCredentials remembered;
    private final RefusalLog refusals;
    private final List<RevocationListener> listeners = new CopyOnWriteArrayList<>();
    private final AtomicLong version = new AtomicLong();
    private final ExternalTenants externalTenants = new ExternalTenants(version::incrementAndGet);
    private final Registration following;

    /** Held for writing while the rules and the groups of one change are applied. */
    private final StampedLock changing = new StampedLock();

    private volatile RuleBook rules;
    private volatile BiConsumer<Executor, Runnable> whenCurrent = (_, login) -> login.run();
    private volatile Predicate<String> readOnlyTopics = _ -> false;

    private volatile boolean hasExternalLogins;

    /** True once an external authenticator has run. Its users stay connected when it stops. */
    private volatile boolean mayHaveExternalUsers;

    /** The users that have been removed. Their open connections are denied every operation. */
    private volatile Set<Principal> removed = Set.of();

    /**
     * Creates the service and subscribes to changes of {@code metadata}.
     *
     * @param anonymous whether clients without credentials are accepted
     * @param random a secure generator for the key of the credential cache
     * @param busy runs each task on a thread that is suitable for CPU-intensive work
     */
    public BrokerSecurity(
            Metadata metadata,
            Scheduler scheduler,
            Clock clock,
            RandomGenerator random,
            Metrics metrics,
            boolean anonymous,
            Executor busy) {
        this.metadata = metadata;
        this.tenants = new Tenants(metadata);
        this.anonymous = anonymous;
        this.processors = new CpuTaskQueue(busy, BackgroundThreads.recommendedParallelism());
        this.refusals = new RefusalLog(clock);
        this.chain = new AuthenticatorChain(scheduler, clock);
        this.signingSecrets = new SigningSecretGuard(metadata, chain, busy);
        this.memberships = new Memberships(metadata, Memberships.MAX_EXTERNAL);
        this.copyFree = new CopyFreeTopics(metadata);
        this.rules = new RuleBook(copyFree, () -> hasExternalLogins);
        this.entry = new TenantEntry(metadata, memberships, externalTenants, this, () -> rules);
        this.logins =
                new Logins(
                        metadata,
                        scheduler,
                        clock,
                        random,
                        metrics,
                        anonymous,
                        chain,
                        memberships,
                        processors,
                        refusals,
                        this::isRemoved,
                        this::isLockedOut,
                        entry::sharesRulesWithNamesake,
                        this::isInDeletedTenant,
                        this::unblockUser);
        this.proofs =
                new Proofs(
                        metadata,
                        chain,
                        logins,
                        (executor, login) -> whenCurrent.accept(executor, login));
        this.remembered = logins.remembered();
        this.following = metadata.onChange(new Follower());
    }

    /**
     * Adds an authenticator after the existing ones, but before external ones and those for which
     * {@link Authenticator#judgesEveryone} is true. Closing the registration waits for its calls in
     * progress.
     */
    public Registration register(String pluginId, Authenticator authenticator) {
        return register(pluginId, authenticator, new CallFailures());
    }

    /** Like {@link #register(String, Authenticator)}, and records the outcome of its calls. */
    public Registration register(String pluginId, Authenticator authenticator, CallFailures calls) {
        if (authenticator instanceof ExternalAuthenticator) {
            mayHaveExternalUsers = true;
        }
        Registration link = chain.add(pluginId, authenticator, calls);
        remembered.forgetAll();
        return () -> {
            link.close();
            remembered.forgetAll();
        };
    }

    /**
     * Refuses unknown credentials, instead of treating them as anonymous, while an authenticator
     * has failed.
     */
    public void refuseUnknownWhile(BooleanSupplier authenticatorFailed) {
        chain.incompleteWhile(authenticatorFailed);
    }

    /**
     * Declares that users can log in who are not stored. Like the first stored user, that ends open
     * access and the admission of unknown names. It lasts until the broker stops, so that a stopped
     * or failed authenticator opens nothing.
     */
    public void expectExternalLogins() {
        boolean wasOpen = isOpen();
        hasExternalLogins = true;
        logins.expectExternalLogins();
        if (wasOpen) {
            version.incrementAndGet();
            LOG.info(
                    "Access control is active because an external login is configured: clients may"
                            + " do only what a rule allows (mortise acl add)");
        }
    }

    /** Denies everyone the right to write to these topics and addresses, whatever the rules say. */
    public void denyWrites(Predicate<String> topics) {
        readOnlyTopics = topics;
    }

    /** Makes each login wait until the metadata is current, on a node where it may lag. */
    public void syncLoginsWith(BiConsumer<Executor, Runnable> sync) {
        whenCurrent = sync;
    }

    /** Returns the groups of the users. */
    public Memberships memberships() {
        return memberships;
    }

    /** Starts an atomic change of a stored user. */
    public UserChange changeUser(TenantId tenant, String name) {
        return new UserChange(
                metadata, memberships, signingSecrets, new Principal(tenant, name, false));
    }

    /** Returns the users as plugins may read and change them. */
    public MetadataUsers users() {
        return new MetadataUsers(metadata, signingSecrets);
    }

    public SigningSecretGuard signingSecrets() {
        return signingSecrets;
    }

    AuthenticatorChain chain() {
        return chain;
    }

    /** Describes the outages of the systems that authenticators ask. Does not block. */
    public List<String> outages() {
        return chain.outages();
    }

    /** Returns the number of authenticators. */
    public int authenticators() {
        return chain.size();
    }

    /**
     * Encodes a password with the first authenticator that stores passwords, or returns null if
     * none does. Deliberately slow.
     */
    public @Nullable String encode(byte[] password) {
        return processors.call(() -> chain.encode(password));
    }

    /**
     * Returns true if a stored credential has the same password, mechanisms and iterations as one
     * that was just encoded from the password. Takes as long as a login for each mechanism.
     */
    public boolean differsOnlyInSalt(
            StoredCredential stored, StoredCredential encoded, byte[] password) {
        if (!stored.hash().equals(encoded.hash())
                || stored.scram().size() != encoded.scram().size()) {
            return false;
        }
        for (int i = 0; i < stored.scram().size(); i++) {
            ScramKeys keys = stored.scram().get(i);
            ScramKeys fresh = encoded.scram().get(i);
            if (keys.mechanism() != fresh.mechanism()
                    || keys.iterations() != fresh.iterations()
                    || !matches(keys, password)) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if the keys were made from the password. Takes as long as a login. */
    boolean matches(ScramKeys keys, byte[] password) {
        return processors.call(() -> keys.matchesPassword(password));
    }

    /**
     * Returns a random secret with its credential, or null if no authenticator generates secrets.
     */
    public @Nullable GeneratedSecret generate() {
        return chain.generate();
    }

    @Override
    public Registration onRevoked(RevocationListener listener) {
        listeners.add(listener);
        return PluginResources.of(listener).own(() -> listeners.remove(listener));
    }

    @Override
    public long version() {
        return version.get();
    }

    @Override
    public boolean allowed(
            Principal principal, String host, Operation operation, ResourceType type, String name) {
        return allowed(principal, host, null, operation, type, name);
    }

    @Override
    public boolean allowed(Client client, Operation operation, ResourceType type, String name) {
        return allowed(client.principal(), client.host(), client, operation, type, name);
    }

    private boolean allowed(
            Principal principal,
            String host,
            @Nullable Client client,
            Operation operation,
            ResourceType type,
            String name) {
        if (operation == Operation.WRITE
                && type == ResourceType.TOPIC
                && readOnlyTopics.test(name)) {
            return false;
        }
        Set<Principal> gone = removed;
        if (!gone.isEmpty() && gone.contains(principal)) {
            return false;
        }
        if (principal.isBroker()) {
            return true;
        }
        long stamp = changing.tryOptimisticRead();
        RuleBook book = rules;
        Membership membership = memberships.use(principal);
        if (!changing.validate(stamp)) {
            stamp = changing.readLock();
            try {
                book = rules;
                membership = memberships.use(principal);
            } finally {
                changing.unlockRead(stamp);
            }
        }
        if (membership == null) {
            return book.allowed(principal, List.of(), host, client, operation, type, name);
        }
        return !membership.revoked()
                && book.allowed(
                        principal, membership.groups(), host, client, operation, type, name);
    }

    /** The rules and a user's groups, as of the same change. */
    private record Grants(RuleBook rules, List<String> groups) {}

    private Grants grants(Principal user) {
        long stamp = changing.tryOptimisticRead();
        var grants = new Grants(rules, memberships.groups(user));
        if (changing.validate(stamp)) {
            return grants;
        }
        stamp = changing.readLock();
        try {
            return new Grants(rules, memberships.groups(user));
        } finally {
            changing.unlockRead(stamp);
        }
    }

    /**
     * Returns true if the rules allow the operation on every topic with the prefix, including
     * future ones.
     */
    public boolean allowedOnTopics(
            Principal principal, String host, Operation operation, String prefix) {
        for (String copies : CopyRules.PREFIXES) {
            if (operation == Operation.READ
                    && copies.startsWith(prefix)
                    && !allowed(principal, host, operation, ResourceType.TOPIC, copies)) {
                return false;
            }
        }
        Grants grants = grants(principal);
        if (operation == Operation.READ
                && !principal.isBroker()
                && grants.rules.mayDenyOwnerOfTopics(principal, grants.groups, host, prefix)) {
            return false;
        }
        if (operation == Operation.WRITE
                && !principal.isBroker()
                && grants.rules.mayDenyDestinationOfTopics(
                        principal, grants.groups, host, prefix)) {
            return false;
        }
        MetadataImage image = metadata.image();
        return principal.isBroker()
                || TopicPrefixRules.allow(
                        image.rules().values(),
                        principal,
                        Membership.groups(image, principal),
                        host,
                        operation,
                        prefix);
    }

    /**
     * Returns true if a user who may read or write a topic as a whole is denied some of its
     * addresses.
     */
    public boolean deniesPartOf(Principal user, String host, Operation operation, String topic) {
        return deniedKeys(user, host, operation, topic) != null;
    }

    @Override
    public @Nullable Predicate<byte[]> deniedKeys(
            Principal user, String host, Operation operation, String topic) {
        if (user.isBroker()) {
            return null;
        }
        Grants grants = grants(user);
        if (!grants.rules.deniesPartOf(user, grants.groups, host, operation, topic)) {
            return null;
        }
        String prefix = topic.equals(CatchAllTopic.NAME) ? "" : topic + "/";
        return key -> {
            String address = prefix + new String(key, UTF_8);
            return grants.rules.denies(user, grants.groups, host, operation, address);
        };
    }

    /**
     * Returns the present denials of a user who need not be logged in.
     *
     * @param formerGroups groups whose denials apply even if the user's membership has expired
     */
    public Denials denialsOf(Principal user, String host, List<String> formerGroups) {
        Grants grants = grants(user);
        Set<String> groups = new HashSet<>(grants.groups);
        groups.addAll(formerGroups);
        return new Denials(grants.rules, user, List.copyOf(groups), host);
    }

    /** Returns what a caller may change in the rights of others, under the present rules. */
    public Authority authority(Principal caller, String host) {
        return new Authority(caller, host, rules, memberships);
    }

    @Override
    public @Nullable Predicate<String> denials(
            Principal principal,
            String host,
            Operation operation,
            ResourceType type,
            Predicate<AccessRule> counted) {
        Grants grants = grants(principal);
        return principal.isBroker()
                ? null
                : grants.rules.denials(principal, grants.groups, host, operation, type, counted);
    }

    @Override
    public boolean granted(
            Principal principal,
            String host,
            Operation operation,
            ResourceType type,
            String name,
            Predicate<AccessRule> counted) {
        Grants grants = grants(principal);
        return principal.isBroker()
                || grants.rules.granted(
                        principal, grants.groups, host, operation, type, name, counted);
    }

    /** Returns true if the messages at an address may be copies of those that a user is denied. */
    public boolean withholdsCopies(Principal user, String host, String address) {
        if (user.isBroker() || !CopyRules.holdsCopies(address)) {
            return false;
        }
        Grants grants = grants(user);
        return grants.rules.withholdsCopies(user, grants.groups, host, null, address);
    }

    /** Returns true if a write to a topic or an address can reach a denied queue or exchange. */
    public boolean deniesDestination(Principal user, String host, String name) {
        Grants grants = grants(user);
        return !user.isBroker() && grants.rules.deniesDestination(user, grants.groups, host, name);
    }

    /** Returns true if a user must not read the copies that a topic has or could receive. */
    public boolean deniesCopiesIn(Principal user, String host, String topic) {
        Grants grants = grants(user);
        return !user.isBroker() && grants.rules.deniesCopiesIn(user, grants.groups, host, topic);
    }

    /** Returns the tenants in which users who are not stored can log in. */
    public ExternalTenants externalTenants() {
        return externalTenants;
    }

    @Override
    public void refused(
            Principal principal, String host, Operation operation, ResourceType type, String name) {
        refusals.warn(
                "use " + principal.name() + " " + host,
                "User '{}' at {} is refused {} on {} '{}': no rule allows it, or one denies it or a"
                        + " part of it (mortise acl list). Further refusals of this client are not"
                        + " logged for a minute.",
                principal.name(),
                host,
                operation.name().toLowerCase(Locale.ROOT),
                type.name().toLowerCase(Locale.ROOT),
                name);
    }

    @Override
    public boolean knowsIds() {
        return rules.usesClientIds();
    }

    @Override
    public void authenticate(
            Credentials credentials, Executor executor, AuthenticationCallback callback) {
        authenticate(credentials, () -> false, executor, callback);
    }

    @Override
    public void authenticate(
            Credentials credentials,
            BooleanSupplier gone,
            Executor executor,
            AuthenticationCallback callback) {
        authenticate(credentials, ClientOrigin.UNKNOWN, gone, executor, callback);
    }

    @Override
    public void authenticate(
            Credentials credentials,
            ClientOrigin origin,
            BooleanSupplier gone,
            Executor executor,
            AuthenticationCallback callback) {
        whenCurrent.accept(
                executor, () -> logins.authenticate(credentials, origin, gone, executor, callback));
    }

    @Override
    public void identify(String name, Executor executor, AuthenticationCallback callback) {
        logins.identify(name, executor, callback);
    }

    @Override
    public void identify(
            CertificateLogin login,
            Credentials client,
            Executor executor,
            AuthenticationCallback callback) {
        whenCurrent.accept(executor, () -> logins.identify(login, client, executor, callback));
    }

    @Override
    public boolean acceptsTokens() {
        return chain.acceptsTokens();
    }

    @Override
    public boolean acceptsProofs() {
        return proofs.accepted();
    }

    @Override
    public @Nullable ScramLogin scram(Credentials claimed, ScramMechanism mechanism) {
        return proofs.scram(claimed, mechanism);
    }

    @Override
    public void verify(
            Credentials claimed,
            byte[] signature,
            byte[] signed,
            Executor executor,
            AuthenticationCallback callback) {
        proofs.verify(claimed, signature, signed, executor, callback);
    }

    @Override
    public SigningKey signingKey(Principal principal) {
        return proofs.signingKey(principal);
    }

    /**
     * Unblocks a user who was removed from the metadata but has been accepted by an authenticator
     * with its own user store. Does nothing if a user changed during that authentication.
     */
    private synchronized void unblockUser(Principal principal, long changesBefore) {
        if (removed.contains(principal) && remembered.changes() == changesBefore) {
            Set<Principal> fewer = new HashSet<>(removed);
            fewer.remove(principal);
            removed = fewer;
            version.incrementAndGet();
        }
    }

    private synchronized void removed(TenantId tenant, String name, boolean gone) {
        Set<Principal> changed = new HashSet<>(removed);
        Principal principal = new Principal(tenant, name, false);
        if (gone ? changed.add(principal) : changed.remove(principal)) {
            removed = changed;
            version.incrementAndGet();
        }
    }

    // ---- metadata changes, on the metadata thread

    /**
     * Applies rights before the image shows a change, so that a new user or password cannot log in
     * with the earlier rights. Revokes logins afterwards, so that they cannot be repeated.
     */
    private final class Follower implements Metadata.Listener {
        private final Set<Principal> revoked = new HashSet<>();

        @Override
        public void changing(
                MetadataImage before, MetadataImage after, List<MetadataRecord> records) {
            revoked.clear();
            // A user who is being removed must not escape the denials of its groups.
            for (MetadataRecord record : records) {
                if (record instanceof UserRemoved it) {
                    removed(new TenantId(it.tenant()), it.name(), true);
                }
            }
            applyRights(before, after, records, revoked);
        }

        @Override
        public void changed(
                MetadataImage before, MetadataImage after, List<MetadataRecord> records) {
            applyUsers(before, after, records, revoked);
        }
    }

    private void applyRights(
            MetadataImage before,
            MetadataImage after,
            List<MetadataRecord> records,
            Set<Principal> revoked) {
        RuleBook next = rules.updatedTo(before, after, records);
        boolean rulesChanged =
                !next.equals(rules) || before.users().isEmpty() != after.users().isEmpty();
        long stamp = changing.writeLock();
        try {
            rules = next;
            if (memberships.apply(records, revoked) || rulesChanged) {
                version.incrementAndGet();
            }
        } finally {
            changing.unlockWrite(stamp);
        }
    }

    private void applyUsers(
            MetadataImage before,
            MetadataImage after,
            List<MetadataRecord> records,
            Set<Principal> revoked) {
        if (records.stream().anyMatch(CopyFreeTopics::isChangedBy)) {
            version.incrementAndGet();
        }
        for (MetadataRecord record : records) {
            switch (record) {
                case UserPut it -> userChanged(it.tenant(), it.name(), before, after, revoked);
                case UserRemoved it -> userChanged(it.tenant(), it.name(), before, after, revoked);
                case DefinitionPut it when it.plugin().equals(Membership.OWNER) ->
                        unblockOnEveryNode(Membership.user(it.name()));
                case DefinitionPut it when it.plugin().equals(Tenants.OWNER) ->
                        version.incrementAndGet(); // Isolation changes who may enter.
                case DefinitionPut it when it.plugin().equals(DeletedTenants.OWNER) ->
                        revoked.addAll(externalUsers(after, new TenantId(it.name())));
                default -> {} // unrelated to security
            }
        }
        revoked.addAll(logins.certified().removeRefused(after, records));
        if (AccessInvariants.isOpen(before) && !AccessInvariants.isOpen(after)) {
            LOG.info(
                    "Access control is active because users or rules exist: clients may do only"
                            + " what a rule allows. Clients without credentials {}.",
                    anonymous ? "act as User:ANONYMOUS" : "are refused");
        }
        if (!revoked.isEmpty()) {
            chain.forget(revoked);
            Set<Principal> told = Set.copyOf(revoked);
            listeners.forEach(listener -> listener.revoked(told));
        }
    }

    /** Returns the users of a tenant who may be logged in on this node, and are not stored. */
    private List<Principal> externalUsers(MetadataImage image, TenantId tenant) {
        return logins.admitted().of(tenant).stream()
                .filter(it -> image.users().find(new UserKey(tenant, it.name())) == null)
                .toList();
    }

    /** A removed user has groups again only after a login, which may have been on another node. */
    private void unblockOnEveryNode(Principal user) {
        if (removed.contains(user)) {
            removed(user.tenant(), user.name(), false);
        }
    }

    private void userChanged(
            String tenant,
            String name,
            MetadataImage before,
            MetadataImage after,
            Set<Principal> revoked) {
        UserKey key = new UserKey(new TenantId(tenant), name);
        StoredUser was = before.users().find(key);
        StoredUser is = after.users().find(key);
        remembered.forget(name);
        removed(key.tenant(), name, is == null);
        if (was != null && (is == null || !keepsAll(is, was))) {
            revoked.add(new Principal(key.tenant(), name, false));
        } else if (was == null && mayHaveExternalUsers) {
            // An external user of this name would get the new user's rights, in its own tenant or
            // by entering from the default one.
            revoked.add(new Principal(key.tenant(), name, false));
            if (before.usersNamed(name).isEmpty()) {
                revoked.add(new Principal(TenantId.DEFAULT, name, false));
            }
        }
    }

    /**
     * Returns true if all earlier credentials remain valid. Adding a login method closes no
     * connection.
     */
    private static boolean keepsAll(StoredUser is, StoredUser was) {
        return StoredCredential.parse(is.credential())
                .keepsAllOf(StoredCredential.parse(was.credential()));
    }

    /** Returns true if a user is not stored, and its tenant has been deleted. */
    private boolean isInDeletedTenant(Principal user) {
        MetadataImage image = metadata.image();
        return DeletedTenants.isDeleted(image, rules, user.tenant())
                && image.users().find(new UserKey(user.tenant(), user.name())) == null;
    }

    /** Returns true if rules deny a user, whatever its groups, everything that clients can use. */
    private boolean isLockedOut(Principal user, String host) {
        for (ResourceType type : ClientResources.TYPES) {
            Predicate<String> denied =
                    rules.denials(
                            user,
                            List.of(),
                            host,
                            Operation.READ,
                            type,
                            BrokerSecurity::coversEverything);
            if (denied == null || !denied.test("*")) {
                return false;
            }
        }
        return true;
    }

    private static boolean coversEverything(AccessRule rule) {
        return rule.operation() == Operation.ALL
                && rule.patternType() == AccessRule.PatternType.LITERAL
                && rule.pattern().equals("*");
    }

    /** Returns the isolated tenants. */
    public Tenants tenants() {
        return tenants;
    }

    /** Implements {@link AccessControl#enter}. */
    public @Nullable Principal enter(Principal client, String host, TenantId tenant) {
        return entry.enter(client, host, tenant);
    }

    /** Returns true if a client cannot enter a tenant because a known user there has its name. */
    public boolean hasNamesake(Principal client, TenantId tenant) {
        return entry.hasNamesake(client, tenant);
    }

    /** Returns true if clients without credentials are accepted. */
    public boolean letsAnonymousIn() {
        return anonymous;
    }

    /** Returns the rules that allow or deny a principal to read topics. */
    public List<AccessRule> readRules(Principal principal) {
        Grants grants = grants(principal);
        return grants.rules.readRules(principal, grants.groups);
    }

    /** Returns true if the user has been removed since this service was created. */
    public boolean isRemoved(Principal principal) {
        return removed.contains(principal);
    }

    /** Returns true if at least one user exists. */
    public boolean hasUsers() {
        return !metadata.image().users().isEmpty();
    }

    /**
     * Returns true if there is no user, rule or external login, so that clients may do everything.
     */
    public boolean isOpen() {
        return rules.isOpen();
    }

    @Override
    public void close() {
        following.close();
    }
}
