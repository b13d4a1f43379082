// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static io.mortise.spi.security.AccessRule.Effect.ALLOW;
import static io.mortise.spi.security.AccessRule.Effect.DENY;
import static io.mortise.spi.security.AccessRule.PatternType.FILTER;
import static io.mortise.spi.security.AccessRule.PatternType.LITERAL;
import static io.mortise.spi.security.Operation.READ;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.kernel.config.ClientResources;
import io.mortise.kernel.config.Role;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ExternalAuthenticator;
import io.mortise.spi.security.GroupSource;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Groups in rules, and the logins and lookups that give them. */
class GroupsTest extends SecurityFixture {
    private final Directory directory = new Directory();
    private final Set<Principal> connected = new HashSet<>();
    private final Set<Principal> sessionOwners = new HashSet<>();
    private final List<Principal> revoked = new ArrayList<>();

    /** Ignores the case of names, and accepts an empty password, as an LDAP server may. */
    private static final class Directory implements ExternalAuthenticator, GroupSource {
        final Map<String, Set<String>> groups = new HashMap<>();
        boolean down;
        int logins;
        int lookups;

        @Override
        public Verdict authenticate(Credentials credentials) {
            logins++;
            String name = String.valueOf(credentials.username()).toLowerCase(Locale.ROOT);
            String password = new String(requireNonNull(credentials.password()), UTF_8);
            Set<String> own = groups.get(name);
            if (down) {
                return Verdict.deny(new Refusal(Reason.NOT_READY, "down"));
            } else if (own == null) {
                return Verdict.ABSTAIN;
            } else if (!password.isEmpty() && !password.equals("secret")) {
                return Verdict.deny(new Refusal(Reason.BAD_CREDENTIALS, "wrong"));
            }
            var user = new Principal(TenantId.DEFAULT, name, false);
            return Verdict.accept(new Admission(user, Admission.UNLIMITED, own));
        }

        @Override
        public @Nullable Set<String> groups(Principal user) throws IOException {
            lookups++;
            if (down) {
                throw new IOException("down");
            }
            return groups.get(user.name());
        }

        @Override
        public int maxConcurrentCalls() {
            return 2;
        }

        @Override
        public void close() {}
    }

    private @Nullable GroupUpkeep upkeep;

    @BeforeEach
    void prepare() {
        rule(ALLOW, "Group:staff", LITERAL, "orders", READ);
        directory.groups.put("ann", Set.of("staff"));
        becomeActive();
    }

    private void becomeActive() {
        if (upkeep != null) {
            upkeep.close();
        }
        restart(true, Runnable::run);
        security.register("directory", directory);
        security.onRevoked(revoked::addAll);
        upkeep =
                new GroupUpkeep(
                        security,
                        scheduler,
                        clock,
                        connected::forEach,
                        visitor -> {
                            sessionOwners.forEach(visitor);
                            return true;
                        });
    }

    private void pass(long seconds) {
        for (long i = 0; i < seconds; i++) {
            scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(1));
        }
    }

    private void connectAnn() {
        assertThat(judged("ann", "secret")).isEqualTo("ann");
        connected.add(ANN);
    }

    @Test
    void rulesOfGroupsApplyToMembersAndDenialsWin() {
        user("bob", "x");
        user("staff", "x");
        rule(DENY, "Group:guests", FILTER, "orders/prices", READ);
        long version = security.version();

        done(security.memberships().assign(BOB, Set.of("staff", "guests")));

        assertThat(security.version()).isGreaterThan(version);
        assertThat(may(BOB, READ, "orders/1")).isTrue();
        assertThat(may(BOB, READ, "orders/prices")).isFalse();
        assertThat(may(new Principal(TenantId.DEFAULT, "staff", false), READ, "orders")).isFalse();
        assertThat(may(new Principal(new TenantId("acme"), "bob", false), READ, "orders"))
                .isFalse();
        assertThat(security.readRules(BOB))
                .extracting(it -> it.pattern())
                .containsExactlyInAnyOrder(
                        "orders", "orders/prices", "amq.", "rocketmq.retry.", "rocketmq.dlq.");
        assertThat(rules.matching(BOB, "::1", READ, ResourceType.TOPIC, "orders/prices"))
                .hasSize(2);
    }

    @Test
    void aNewUserDoesNotInheritTheGroupsOfItsName() {
        user("bob", "x");
        done(security.memberships().assign(BOB, Set.of("staff")));
        done(users.remove(TenantId.DEFAULT, "bob"));
        user("bob", "y");
        assertThat(may(BOB, READ, "orders")).isFalse();

        connectAnn();
        user("ann", "x");
        assertThat(may(ANN, READ, "orders")).isFalse();
        assertThat(revoked).contains(ANN);
    }

    @Test
    void aConnectedUserLosesAGroupAlsoAfterAFailover() {
        connectAnn();
        becomeActive();
        assertThat(may(ANN, READ, "orders")).isTrue();

        directory.groups.put("ann", Set.of());
        pass(16);
        assertThat(may(ANN, READ, "orders")).isFalse();

        directory.groups.put("ann", Set.of("staff"));
        pass(16);
        assertThat(may(ANN, READ, "orders")).isTrue();
        assertThat(revoked).isEmpty();
    }

    @Test
    void aCachedLoginDoesNotRestoreAGroup() {
        connectAnn();
        directory.groups.put("ann", Set.of());
        pass(16);

        connectAnn();

        assertThat(directory.logins).isOne();
        assertThat(may(ANN, READ, "orders")).isFalse();
    }

    @Test
    void aUserWhoLeavesTheDirectoryIsDisconnectedAndHasNoRights() {
        rule(ALLOW, "User:*", LITERAL, "news", READ);
        connectAnn();

        directory.groups.remove("ann");
        pass(16);

        assertThat(revoked).containsExactly(ANN);
        assertThat(may(ANN, READ, "news")).isFalse();
        assertThat(judged("ann", "secret")).isEqualTo("ANONYMOUS");

        directory.groups.put("ann", Set.of());
        pass(6);
        connectAnn();
        assertThat(may(ANN, READ, "news")).isTrue();
    }

    @Test
    void whileTheDirectoryIsDownGroupsStayAndOnlyStoredUsersLogIn() {
        security.register("plain", new StoredOnly());
        user("bob", "x");
        connectAnn();

        directory.down = true;
        pass(60);

        assertThat(directory.lookups).isPositive();
        assertThat(may(ANN, READ, "orders")).isTrue();
        assertThat(judged("ann", "secret")).isEqualTo("NOT_READY");
        int logins = directory.logins;
        assertThat(judged("bob", "x")).isEqualTo("bob");
        assertThat(directory.logins).isEqualTo(logins);
    }

    @Test
    void anOutageLastsUntilARequestOfTheSameKindSucceeds() {
        connectAnn();
        assertThat(judged("ann", "wrong")).isEqualTo("BAD_CREDENTIALS");
        assertThat(security.outages()).isEmpty();

        directory.down = true;
        pass(31);
        assertThat(security.outages()).singleElement().asString().contains("'directory'", "groups");
        assertThat(judged("ann", "secret")).isEqualTo("NOT_READY");
        assertThat(security.outages()).hasSize(2);

        directory.down = false;
        pass(16);
        assertThat(security.outages()).singleElement().asString().contains("logins");
        connectAnn();
        assertThat(security.outages()).isEmpty();
    }

    @Test
    void anOutageWithoutFurtherRequestsExpires() {
        directory.down = true;
        assertThat(judged("ann", "secret")).isEqualTo("NOT_READY");

        pass(TimeUnit.NANOSECONDS.toSeconds(Outage.EXPIRY_NANOS) - 1);
        assertThat(security.outages()).hasSize(1);
        pass(1);
        assertThat(security.outages()).isEmpty();
    }

    /** Comes last in the chain, like auth-builtin. */
    private final class StoredOnly implements Authenticator {
        @Override
        public Verdict authenticate(Credentials credentials) {
            return new Plain().authenticate(credentials);
        }

        @Override
        public boolean judgesEveryone() {
            return true;
        }

        @Override
        public void close() {}
    }

    @Test
    void aDirectoryCannotAdmitAStoredUserOrAnEmptyPassword() {
        user("bob", "x");
        directory.groups.put("bob", Set.of());

        assertThat(judged("BOB", "secret")).isEqualTo("BAD_CREDENTIALS");
        assertThat(judged("ann", "")).isEqualTo("BAD_CREDENTIALS");
    }

    private List<String> logInAtOnce(int count, IntFunction<String> name) {
        List<String> verdicts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            var remote = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1 + i);
            security.authenticate(
                    new Credentials(
                            name.apply(i), "secret".getBytes(UTF_8), "client-" + i, "mqtt", remote),
                    Runnable::run,
                    (admission, refusal) ->
                            verdicts.add(
                                    admission == null
                                            ? requireNonNull(refusal).reason().name()
                                            : admission.principal().name()));
        }
        return verdicts;
    }

    @Test
    void tenThousandLoginsOfOneUserCauseOneCallAndOneWrite() {
        long version = metadata.image().version();
        List<String> concurrent = logInAtOnce(5_000, _ -> "ann");
        scheduler.runReady();
        List<String> later = logInAtOnce(5_000, _ -> "ann");
        scheduler.runReady();

        assertThat(concurrent).hasSize(5_000).containsOnly("ann");
        assertThat(later).hasSize(5_000).containsOnly("ann");
        assertThat(directory.logins).isOne();
        assertThat(metadata.image().version()).isEqualTo(version + 1);
        assertThat(judged("ann", "wrong")).isEqualTo("BAD_CREDENTIALS");

        pass(31);
        connectAnn();
        assertThat(directory.logins).isEqualTo(3);
    }

    @Test
    void callsAreBoundedInNumberAndWait() {
        // Nothing runs on this scheduler until the end, as if the directory did not answer.
        var stalled = new FakeScheduler(clock);
        var calls = new ExternalCalls(2, stalled, clock);
        List<Verdict> verdicts = new ArrayList<>();
        for (int i = 0; i <= ExternalCalls.MAX_WAITING; i++) {
            calls.authenticate(
                    ByteBuffer.allocate(4).putInt(0, i),
                    () -> directory.authenticate(credentials("ann", "secret")),
                    () -> false,
                    (verdict, _) -> verdicts.add(verdict));
        }
        assertThat(stalled.waiting()).isEqualTo(2);
        assertThat(verdicts).hasSize(1);

        clock.advanceNanos(ExternalCalls.MAX_WAIT_NANOS);
        stalled.runReady();

        assertThat(verdicts.stream().map(it -> requireNonNull(it.refusal()).reason()))
                .hasSize(ExternalCalls.MAX_WAITING + 1)
                .containsOnly(Reason.BUSY);
        assertThat(directory.logins).isZero();
    }

    @Test
    void groupsExpireUnlessAConnectionOrASessionNeedsThem() {
        directory.groups.putAll(Map.of("bob", Set.of("staff"), "eve", Set.of("staff")));
        Principal eve = new Principal(TenantId.DEFAULT, "eve", false);
        connectAnn();
        assertThat(judged("bob", "secret")).isEqualTo("bob");
        assertThat(judged("eve", "secret")).isEqualTo("eve");
        sessionOwners.add(BOB);

        pass(9 * 60);
        assertThat(security.memberships().groups(eve)).containsExactly("staff");
        pass(12 * 60);

        assertThat(security.memberships().groups(eve)).isEmpty();
        assertThat(security.memberships().groups(ANN)).containsExactly("staff");
        assertThat(security.memberships().groups(BOB)).containsExactly("staff");
    }

    @Test
    void aFullTableRefusesNewUsersOnly() {
        var small = new Memberships(metadata, 1);
        metadata.onChange((_, _, records) -> small.apply(records, new HashSet<>()));
        done(small.store(ANN, Membership.of(Set.of("a"), "directory")));
        done(small.store(ANN, Membership.of(Set.of("b"), "directory")));

        assertThatThrownBy(() -> done(small.store(BOB, Membership.of(Set.of("a"), "directory"))))
                .hasMessageContaining("the limit is 1 users");
        assertThat(small.groups(ANN)).containsExactly("b");
    }

    @Test
    void aFullTenantLeavesRoomForOthers() {
        var small = new Memberships(metadata, 8);
        metadata.onChange((_, _, records) -> small.apply(records, new HashSet<>()));
        Membership none = Membership.of(Set.of(), "directory");

        for (int room : new int[] {8, 4, 2}) {
            var tenant = new TenantId("of" + room);
            for (int i = 0; i < room; i++) {
                done(small.store(new Principal(tenant, "user" + i, false), none));
            }
            assertThatThrownBy(() -> done(small.store(new Principal(tenant, "last", false), none)))
                    .hasMessageContaining("QUOTA_EXCEEDED");
        }
    }

    @Test
    void aLoginOnAnotherNodeUnblocksARemovedUser() {
        user("bob", "x");
        done(users.remove(TenantId.DEFAULT, "bob"));

        done(new Memberships(metadata, 1).store(BOB, Membership.of(Set.of("staff"), "directory")));

        assertThat(may(BOB, READ, "orders")).isTrue();
    }

    @Test
    void aLoginWithoutGroupsOnAnotherNodeUnblocksARemovedUser() {
        rule(ALLOW, "User:*", LITERAL, "news", READ);
        try (var active =
                new BrokerSecurity(
                        metadata,
                        scheduler,
                        clock,
                        new Random(3),
                        new TestMetrics(),
                        true,
                        Runnable::run)) {
            user("bob", "x");
            done(users.remove(TenantId.DEFAULT, "bob"));
            assertThat(active.allowed(BOB, "::1", READ, ResourceType.TOPIC, "news")).isFalse();
            security.register("tokens", new AcceptsBob());

            assertThat(judged("bob", "token")).isEqualTo("bob");

            assertThat(active.allowed(BOB, "::1", READ, ResourceType.TOPIC, "news")).isTrue();
        }
    }

    /** Reports no groups, and cannot be polled. */
    private static final class AcceptsBob implements Authenticator {
        @Override
        public Verdict authenticate(Credentials credentials) {
            return Verdict.accept(BOB);
        }

        @Override
        public void close() {}
    }

    private String byCertificate(String tenant, String name) {
        List<String> verdicts = new ArrayList<>();
        security.identify(
                new CertificateLogin(new TenantId(tenant), name, Set.of("staff")),
                credentials(null, null),
                Runnable::run,
                (admission, _) ->
                        verdicts.add(admission == null ? "refused" : admission.principal().name()));
        scheduler.runReady();
        return verdicts.getFirst();
    }

    @Test
    void aCertificateGivesTheListenersGroupsOnlyToUsersThatAreNotStored() {
        user("bob", "x");

        assertThat(byCertificate("default", "ann")).isEqualTo("ann");
        assertThat(byCertificate("default", "bob")).isEqualTo("bob");

        assertThat(may(ANN, READ, "orders")).isTrue();
        assertThat(may(BOB, READ, "orders")).isFalse();
        assertThat(byCertificate("acme", "bob")).isEqualTo("refused");
        for (String name : List.of("", "*", "ANONYMOUS", "a\nb", "x".repeat(256))) {
            assertThat(byCertificate("default", name)).isEqualTo("refused");
        }
    }

    /** Starts a login by certificate. Its principal is kept, as a connection keeps it. */
    private void connectByCertificate(TenantId tenant, String name, Executor loop) {
        security.identify(
                new CertificateLogin(tenant, name, Set.of()),
                credentials(null, null),
                loop,
                (admission, _) -> {
                    if (admission != null) {
                        connected.add(admission.principal());
                    }
                });
        scheduler.runReady();
    }

    private void giveRole(String name, Role role) {
        role.rules(TenantId.DEFAULT, name).forEach(rule -> done(rules.add(rule)));
    }

    @Test
    void aCertificateLoginIsRevokedWhenItsUserBecomesAnAdministrator() {
        user("bob", "x");
        user("carl", "x");
        connectByCertificate(TenantId.DEFAULT, "ann", Runnable::run);
        connectByCertificate(TenantId.DEFAULT, "bob", Runnable::run);
        connectByCertificate(new TenantId("acme"), "ann", Runnable::run);
        revoked.clear();

        giveRole("ann", Role.OPERATOR);
        giveRole("carl", Role.ADMINISTRATOR);
        assertThat(revoked).isEmpty();

        giveRole("ann", Role.ADMINISTRATOR);
        giveRole("bob", Role.ADMINISTRATOR);
        assertThat(revoked).containsExactly(ANN, BOB);

        rule(ALLOW, "User:bob", LITERAL, "orders", READ);
        assertThat(revoked).as("later logins by password stay").hasSize(2);
    }

    @Test
    void aCertificateLoginIsRevokedWhenAnotherTenantStoresItsName() {
        var acme = new TenantId("acme");
        connectByCertificate(acme, "bob", Runnable::run);

        user("bob", "x");

        assertThat(revoked).contains(new Principal(acme, "bob", false));
    }

    @Test
    void aCertificateIsRefusedIfItsUserBecomesAnAdministratorDuringTheLogin() {
        List<Runnable> loop = new ArrayList<>();
        connectByCertificate(TenantId.DEFAULT, "ann", loop::add);
        assertThat(loop).hasSize(1);

        giveRole("ann", Role.ADMINISTRATOR);
        while (!loop.isEmpty()) {
            loop.removeFirst().run();
            scheduler.runReady();
        }

        assertThat(connected).isEmpty();
    }

    @Test
    void theGroupsOfLoginsAreRemovedForOneTenant() {
        var acme = new TenantId("acme");
        for (int i = 0; i < 501; i++) {
            byCertificate("acme", "device" + i);
        }
        byCertificate("acme2", "ann");

        done(security.tenants().removeGroupsOfLogins(acme));

        assertThat(revoked).hasSize(501).allMatch(it -> it.tenant().equals(acme));
        assertThat(security.memberships().externalCount()).isOne();
    }

    @Test
    void aUserOfDefaultDoesNotEnterATenantInWhichItsNameHasGroups() {
        var acme = new TenantId("acme");
        var namesake = new Principal(acme, "ann", false);
        assertThat(security.enter(ANN, "::1", acme)).isEqualTo(namesake);
        long version = security.version();

        assertThat(byCertificate("acme", "ann")).isEqualTo("ann");

        assertThat(security.enter(ANN, "::1", acme)).isNull();
        assertThat(security.version()).as("open connections check again").isGreaterThan(version);
        assertThat(security.enter(namesake, "::1", acme)).isEqualTo(namesake);
        assertThat(security.enter(BOB, "::1", acme)).isEqualTo(new Principal(acme, "bob", false));
    }

    @Test
    void aCertificateIsRefusedOnceItsUserIsDeniedEverything() {
        for (ResourceType type : ClientResources.TYPES) {
            assertThat(byCertificate("default", "old")).isEqualTo("old");
            done(
                    rules.add(
                            AccessRule.of(
                                    TenantId.DEFAULT,
                                    DENY,
                                    "User:old",
                                    "*",
                                    type,
                                    LITERAL,
                                    "*",
                                    Operation.ALL)));
        }

        assertThat(byCertificate("default", "old")).isEqualTo("refused");
        assertThat(byCertificate("default", "new")).isEqualTo("new");
        assertThat(byCertificate("acme", "old")).isEqualTo("old");
    }

    @Test
    void aNewUserHasItsRoleAndGroupsAsSoonAsItIsVisible() {
        rule(DENY, "Group:guests", LITERAL, "orders", READ);
        List<List<Boolean>> seen = new ArrayList<>();
        metadata.onChange(
                (_, _, _) -> {
                    if (users.find("bob") != null) {
                        seen.add(List.of(may(BOB, READ, "news"), may(BOB, READ, "orders")));
                    }
                });
        becomeActive(); // Its listener now runs after the one above.

        UserChange change = security.changeUser(TenantId.DEFAULT, "bob");
        change.credential(_ -> StoredCredential.parse("x"));
        change.role(Role.READER);
        change.groups(Set.of("guests"));
        done(change.commit(null));

        assertThat(seen).containsExactly(List.of(true, false));
    }
}
