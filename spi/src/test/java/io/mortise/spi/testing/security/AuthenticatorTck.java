// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.spi.Reason;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.AuthenticatorContext;
import io.mortise.spi.security.BearerAuthenticator;
import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ExternalAuthenticator;
import io.mortise.spi.security.GroupSource;
import io.mortise.spi.security.Principal;
import io.mortise.spi.testing.CapturedLog;
import io.mortise.spi.testing.ThreadScheduler;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * The compatibility tests for authenticators. A subclass supplies the authenticator and one
 * account. The kit calls it as the kernel does, but without the kernel's cache and checks.
 */
@Tag("no-rerun")
public abstract class AuthenticatorTck {
    private static final String STRANGER = "mortise-kit-stranger";
    private static final String WRONG_PASSWORD = "mortise-kit-wrong-password";
    private static final int THREADS = 4;
    private static final int ROUNDS = 5;

    /** Threads inherit their context class loader, so it identifies those of the plugin. */
    private final URLClassLoader pluginLoader =
            new URLClassLoader(new URL[0], getClass().getClassLoader());

    private final ThreadScheduler scheduler = new ThreadScheduler(pluginLoader);
    private final List<Authenticator> opened = new ArrayList<>();

    /**
     * A user that the authenticator accepts.
     *
     * @param name the name with which the user logs in, and that of its principal
     * @param password the password or token. It must be long enough not to occur in a log by chance
     */
    public record Account(String name, String password) {}

    /** Opens a new authenticator, usually with a {@link #context}. The kit closes it. */
    protected abstract Authenticator open() throws Exception;

    /** Returns an account that exists when {@link #open} has returned. */
    protected abstract Account account() throws Exception;

    /** Returns the secrets in the authenticator's settings, which no log or refusal may contain. */
    protected List<String> secrets() {
        return List.of();
    }

    /** Makes the other system unavailable. An {@link ExternalAuthenticator} must override it. */
    protected void away() throws Exception {
        throw new AssertionError("the test of an external authenticator must override away()");
    }

    /** Makes the other system available again. Called after {@link #away}. */
    protected void back() throws Exception {
        throw new AssertionError("the test of an external authenticator must override back()");
    }

    /** Returns the maximum time to wait for a recovery, and for threads to end. */
    protected Duration patience() {
        return Duration.ofMinutes(1);
    }

    /** Returns a new context. The settings must include the defaults of the descriptor. */
    protected final AuthenticatorContext context(Map<String, String> settings) {
        return TestAuthenticatorContext.of(settings, scheduler);
    }

    @AfterEach
    public final void closeAuthenticators() {
        opened.forEach(Authenticator::close);
        opened.clear();
        scheduler.close();
    }

    @Test
    public final void acceptsTheAccount() throws Exception {
        Principal user = logIn(start(), account()).principal();

        assertThat(user).as("principal of the account").isNotNull();
        assertThat(user.name()).as("name of the principal").isEqualTo(account().name());
        assertThat(user.anonymous()).as("the principal is anonymous").isFalse();
    }

    /** An abstention is not enough, because the client could then be admitted as anonymous. */
    @Test
    public final void deniesAWrongPassword() throws Exception {
        Authenticator authenticator = start();
        String name = account().name();
        String right = account().password();
        for (String wrong :
                List.of(
                        WRONG_PASSWORD,
                        right + "x",
                        right.substring(0, right.length() / 2),
                        "' OR '1'='1")) {
            Verdict verdict = judge(authenticator, name, wrong.getBytes(UTF_8));
            assertThat(verdict.admission()).as("admission with a wrong password").isNull();
            if (!(authenticator instanceof BearerAuthenticator)) {
                assertThat(reason(verdict))
                        .as("reason of the denial of a wrong password")
                        .isEqualTo(Reason.BAD_CREDENTIALS);
            }
        }
    }

    @Test
    public final void acceptsNoMissingOrMalformedPassword() throws Exception {
        Authenticator authenticator = start();
        byte[] notUtf8 = {(byte) 0xC3, 0x28, (byte) 0xFF};
        for (byte[] password : Arrays.asList(null, new byte[0], notUtf8, new byte[65_535])) {
            assertThat(judge(authenticator, account().name(), password).admission())
                    .as("admission with a missing, empty or malformed password")
                    .isNull();
        }
    }

    @Test
    public final void leavesAnUnknownNameToOthers() throws Exception {
        Authenticator authenticator = start();
        Verdict verdict = judge(authenticator, STRANGER, WRONG_PASSWORD.getBytes(UTF_8));

        assertThat(verdict.admission()).as("admission of an unknown name").isNull();
        if (!authenticator.judgesEveryone()) {
            assertThat(verdict).as("verdict on an unknown name").isEqualTo(Verdict.ABSTAIN);
        }
        if (!(authenticator instanceof ExternalAuthenticator)) {
            assertThat(judge(authenticator, null, WRONG_PASSWORD.getBytes(UTF_8)).admission())
                    .as("admission without a name")
                    .isNull();
        }
    }

    /** A name must not be read as a pattern or as a part of a query. A token names its own user. */
    @Test
    public final void treatsNamesAsText() throws Exception {
        Authenticator authenticator = start();
        String name = account().name();
        for (String other :
                List.of(
                        STRANGER,
                        "*",
                        "%",
                        name.charAt(0) + "*",
                        name + "' -- ",
                        "x' OR '1'='1",
                        name + ")(uid=*",
                        name + "\",\"x\":\"",
                        name + "&x=",
                        "${username}\\",
                        "x".repeat(65_535))) {
            Principal user =
                    logIn(authenticator, new Account(other, account().password())).principal();
            if (user != null) {
                assertThat(authenticator)
                        .withFailMessage("the name '%.40s' was accepted", other)
                        .isInstanceOf(BearerAuthenticator.class);
                assertThat(user.name()).as("name of the token's principal").isEqualTo(name);
            }
        }
    }

    /** A principal with another spelling would escape the rules that deny something to the user. */
    @Test
    public final void givesEverySpellingTheSamePrincipal() throws Exception {
        Authenticator authenticator = start();
        String name = account().name();
        Principal expected = logIn(authenticator, account()).principal();
        for (String spelling : List.of(name.toUpperCase(Locale.ROOT), name + " ", " " + name)) {
            Verdict verdict = logIn(authenticator, new Account(spelling, account().password()));
            assertThat(verdict.principal()).as("principal of '%s'", spelling).isIn(null, expected);
        }
    }

    @Test
    public final void judgesConcurrentLoginsApart() throws Exception {
        Authenticator authenticator = start();
        Account right = account();
        var wrong = new Account(right.name(), WRONG_PASSWORD);
        Callable<Void> logins =
                () -> {
                    for (int i = 0; i < ROUNDS; i++) {
                        assertThat(logIn(authenticator, right).admission())
                                .as("admission with the right password")
                                .isNotNull();
                        assertThat(logIn(authenticator, wrong).admission())
                                .as("admission with a wrong password")
                                .isNull();
                    }
                    return null;
                };
        int threads =
                authenticator instanceof ExternalAuthenticator external
                        ? Math.clamp(external.maxConcurrentCalls(), 1, THREADS)
                        : THREADS;
        try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(pool.invokeAll(Collections.nCopies(threads, logins)))
                    .allSatisfy(Future::get);
        }
    }

    /** The kernel passes the same array to the next authenticator. */
    @Test
    public final void neitherChangesNorKeepsThePassword() throws Exception {
        Authenticator authenticator = start();
        byte[] password = account().password().getBytes(UTF_8);

        judge(authenticator, account().name(), password);
        assertThat(password)
                .as("password after the call")
                .isEqualTo(account().password().getBytes(UTF_8));

        Arrays.fill(password, (byte) 'x');
        assertThat(judge(authenticator, account().name(), password.clone()).admission())
                .as("admission with the later content of the first call's array")
                .isNull();
    }

    @Test
    public final void looksUpTheGroupsOfTheLogin() throws Exception {
        Authenticator authenticator = start();
        GroupSource source = groupSource(authenticator);
        if (source == null) {
            return;
        }
        Admission admission = requireNonNull(logIn(authenticator, account()).admission());
        var stranger = new Principal(admission.principal().tenant(), STRANGER, false);

        assertThat(asPlugin(() -> source.groups(admission.principal())))
                .as("groups of the account")
                .isEqualTo(admission.groups());
        assertThat(asPlugin(() -> source.groups(stranger)))
                .as("groups of an unknown user")
                .isNull();
    }

    @Test
    public final void anOutageDeniesEveryoneUntilItEnds() throws Exception {
        Authenticator running = start();
        if (!(running instanceof ExternalAuthenticator)) {
            return;
        }
        Account account = account();
        Principal user = requireNonNull(logIn(running, account).principal());
        away();
        try {
            // The broker also starts during an outage.
            for (Authenticator authenticator : List.of(running, start())) {
                for (Account client : List.of(account, new Account(STRANGER, WRONG_PASSWORD))) {
                    assertThat(reason(logIn(authenticator, client)))
                            .as("reason of the denial of '%s' during an outage", client.name())
                            .isEqualTo(Reason.NOT_READY);
                }
            }
            GroupSource source = groupSource(running);
            if (source != null) {
                assertThatThrownBy(
                                () -> asPlugin(() -> source.groups(user)),
                                "lookup during an outage")
                        .isInstanceOf(IOException.class);
            }
        } finally {
            back();
        }
        for (Authenticator authenticator : opened) {
            await(
                    "a login after the outage",
                    () -> user.equals(logIn(authenticator, account).principal()));
        }
    }

    @Test
    public final void keepsSecretsOutOfLogsAndRefusals() throws Exception {
        List<Verdict> verdicts = new ArrayList<>();
        String logged;
        try (var log = new CapturedLog()) {
            Authenticator authenticator = start();
            List<Account> clients =
                    List.of(
                            account(),
                            new Account(account().name(), WRONG_PASSWORD),
                            new Account(account().name(), account().password() + "x"),
                            new Account(STRANGER, account().password()));
            for (Account client : clients) {
                verdicts.add(logIn(authenticator, client));
            }
            if (authenticator instanceof ExternalAuthenticator) {
                away();
                try {
                    verdicts.add(logIn(authenticator, account()));
                } finally {
                    back();
                }
            }
            logged = log.text();
        }
        List<String> secrets = new ArrayList<>(secrets());
        secrets.addAll(List.of(account().password(), WRONG_PASSWORD));

        assertThat(logged).as("log").doesNotContain(secrets);
        assertThat(verdicts.toString()).as("verdicts").doesNotContain(secrets);
    }

    /** A thread that outlives the authenticator keeps the plugin from being unloaded. */
    @Test
    public final void leavesNoThread() throws Exception {
        logIn(start(), account());
        closeAuthenticators();

        await(
                "the end of the authenticator's threads",
                () ->
                        Thread.getAllStackTraces().keySet().stream()
                                .noneMatch(it -> pluginLoader.equals(it.getContextClassLoader())));
    }

    private Authenticator start() throws Exception {
        Authenticator authenticator = asPlugin(this::open);
        opened.add(authenticator);
        return authenticator;
    }

    private Verdict logIn(Authenticator authenticator, Account client) throws Exception {
        return judge(authenticator, client.name(), client.password().getBytes(UTF_8));
    }

    private Verdict judge(
            Authenticator authenticator, @Nullable String name, byte @Nullable [] password)
            throws Exception {
        var remote = new InetSocketAddress(InetAddress.getLoopbackAddress(), 5_000);
        var credentials = new Credentials(name, password, "kit", "mqtt", remote);
        return asPlugin(
                () -> {
                    var _ = authenticator.isExpensive(credentials);
                    return authenticator.authenticate(credentials, origin());
                });
    }

    /** Returns the origin of all logins. Override it if the verdict depends on the origin. */
    protected ClientOrigin origin() {
        return new ClientOrigin("mqtt", null);
    }

    private static @Nullable Reason reason(Verdict verdict) {
        return verdict.refusal() == null ? null : verdict.refusal().reason();
    }

    private static @Nullable GroupSource groupSource(Authenticator authenticator) {
        return authenticator instanceof GroupSource it && it.canLookUpGroups() ? it : null;
    }

    private <T extends @Nullable Object> T asPlugin(Callable<T> call) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(pluginLoader);
        try {
            return call.call();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + patience().toNanos();
        while (!condition.call()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("timed out waiting for " + what);
            }
            Thread.sleep(20);
        }
    }
}
