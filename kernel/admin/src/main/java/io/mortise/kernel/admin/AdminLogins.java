// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.audit.AuditLog;
import io.mortise.kernel.config.Role;
import io.mortise.kernel.listener.RelayIntake;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.LoginSessions;
import io.mortise.kernel.security.LoginSessions.Session;
import io.mortise.kernel.security.LoginSessions.Token;
import io.mortise.kernel.security.Roles;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Authenticates callers of the admin API, by the admin token or by a session that was opened with a
 * password or a one-time link. Serves {@code /login}, {@code /logout}, {@code /me} and {@code
 * /login-links}. Thread-safe.
 */
public final class AdminLogins {
    static final String PATH = "/api/v1/login";

    private final byte[] adminToken;
    private final BrokerSecurity security;
    private final LoginSessions sessions;
    private final Roles roles;
    private final Supplier<@Nullable String> consoleUrl;

    /**
     * The result of a login attempt.
     *
     * @param caller the authenticated caller; anonymous if the login was refused, because the user
     *     name may be a mistyped password
     */
    record Outcome(Caller caller, Response response) {}

    /**
     * Creates the login handling.
     *
     * @param adminToken the token that grants all rights
     * @param consoleUrl supplies the console's URL with a trailing slash, or null while no console
     *     is served
     */
    public AdminLogins(
            String adminToken,
            BrokerSecurity security,
            LoginSessions sessions,
            Roles roles,
            Supplier<@Nullable String> consoleUrl) {
        this.adminToken = adminToken.getBytes(UTF_8);
        this.security = security;
        this.sessions = sessions;
        this.roles = roles;
        this.consoleUrl = consoleUrl;
        security.onRevoked(
                sessions::endAllOf); // Never unregistered: both live as long as the broker.
    }

    void addRoutes(AdminRouter router) {
        router.route("GET", "/me", Right.CHECKED_BY_HANDLER, this::me);
        router.route("POST", "/logout", Right.CHECKED_BY_HANDLER, this::logOut);
        router.route("POST", "/login-links", Right.CHECKED_BY_HANDLER, this::newLink);
    }

    /** Adds the route of a node that has no sessions, and asks the active node for links. */
    void addRoutes(AdminRouter router, InactiveNode node) {
        router.route(
                "POST",
                "/login-links",
                Right.CHECKED_BY_HANDLER,
                call -> withOwnUrl(node.forward(call.request())));
    }

    /** Returns the users who have a login session. */
    public List<Principal> users() {
        return sessions.users();
    }

    boolean isAdminToken(byte[] shown) {
        return MessageDigest.isEqual(adminToken, shown);
    }

    /** Returns true if a token is the admin token of the node that relays the connection. */
    static boolean isRelayingNodesToken(byte[] shown, Connection connection) {
        byte[] expected = RelayIntake.adminTokenDigest(connection.channel());
        return expected.length > 0 && MessageDigest.isEqual(expected, digest(shown));
    }

    /** Returns the value by which the active node recognizes this node's admin token. */
    public byte[] adminTokenDigest() {
        return digest(adminToken);
    }

    private static byte[] digest(byte[] token) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(token);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    @Nullable Caller session(byte[] token, String host) {
        Session session = sessions.use(token);
        return session == null ? null : new Caller(session.principal(), host, session.id());
    }

    /**
     * Checks a login request. Does not block while the password is hashed.
     *
     * @throws RefusedException if the body is invalid
     */
    CompletableFuture<Outcome> logIn(Request request, InetSocketAddress remote) {
        String host = remote.getAddress().getHostAddress();
        var anonymous = new Caller(Principal.ANONYMOUS, host);
        AdminCall.Body body =
                new AdminCall(request, new CallerRights(security, anonymous), Map.of())
                        .body("user", "password", "token");
        if (body.has("token") == body.has("password")) {
            throw AdminCall.invalid("give 'user' and 'password', or the 'token' of a link");
        }
        if (body.has("token")) {
            return CompletableFuture.completedFuture(
                    sessions.redeem(body.text("token"))
                            ? admitted(Caller.OWNER.principal(), Admission.UNLIMITED, host)
                            : refused(
                                    anonymous,
                                    "the link was used already, is older than an hour, or was"
                                        + " created before the broker started. 'mortise console'"
                                        + " prints a new one"));
        }
        var outcome = new CompletableFuture<Outcome>();
        byte[] password = body.text("password").getBytes(UTF_8);
        security.authenticate(
                new Credentials(body.optional("user"), password, "", "http", remote),
                Runnable::run,
                (@Nullable Admission admission, @Nullable Refusal refusal) ->
                        outcome.complete(judged(admission, refusal, anonymous)));
        return outcome;
    }

    /**
     * Opens the session inside the authentication callback, so that a later revocation finds it.
     */
    private Outcome judged(
            @Nullable Admission admission, @Nullable Refusal refusal, Caller anonymous) {
        if (admission != null && !admission.principal().anonymous()) {
            return admitted(admission.principal(), admission.lifeMillis(), anonymous.host());
        }
        return refusal != null && refusal.remedy() == Remedy.RETRY_LATER
                ? new Outcome(anonymous, AdminJson.refused(refusal))
                : refused(anonymous, "the user's name or password is wrong");
    }

    private Outcome admitted(Principal principal, long lifeMillis, String host) {
        Token token = sessions.open(principal, lifeMillis);
        Map<String, @Nullable Object> answer = identity(principal, token.expiresMillis());
        answer.put("session", token.secret());
        return new Outcome(new Caller(principal, host), AdminJson.ok(answer));
    }

    private static Outcome refused(Caller anonymous, String message) {
        return new Outcome(
                anonymous, AdminJson.refused(401, new Refusal(Reason.NOT_AUTHENTICATED, message)));
    }

    private Object me(AdminCall call) {
        Caller caller = call.rights().caller();
        Session session = caller.session() == null ? null : sessions.find(caller.session());
        return identity(caller.principal(), session == null ? null : session.expiresMillis());
    }

    private Map<String, @Nullable Object> identity(Principal who, @Nullable Long expiresMillis) {
        Role role = who.isBroker() ? Role.ADMINISTRATOR : roles.of(who.tenant(), who.name());
        Map<String, @Nullable Object> answer = new LinkedHashMap<>();
        answer.put("user", AuditLog.name(who));
        answer.put("tenant", who.tenant().name());
        answer.put("role", role == null ? null : role.text());
        answer.put("owner", who.isBroker());
        answer.put("expires", expiresMillis);
        return answer;
    }

    private @Nullable Object logOut(AdminCall call) {
        String session = call.rights().caller().session();
        if (session == null) {
            throw AdminCall.invalid(
                    "cannot log out: this request does not belong to a login session");
        }
        sessions.end(session);
        return null;
    }

    /**
     * Creates a login link. Users may not, because the link would replace their identity with the
     * owner's. Sessions may not, because they could renew themselves forever.
     */
    private Object newLink(AdminCall call) {
        Caller caller = call.rights().caller();
        if (!caller.principal().isBroker() || caller.session() != null) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "only the command line (mortise console) and the admin token can create login"
                            + " links");
        }
        String url = consoleUrl.get();
        if (url == null) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the console needs the plugins admin-http and admin-console to run: see"
                            + " mortise plugin list");
        }
        return linkJson(url, sessions.oneTimeToken());
    }

    /** Makes a login link that the active node has created lead to this node's console, if any. */
    private Response withOwnUrl(Response link) {
        String url = consoleUrl.get();
        String secret = AdminJson.member(link.body(), "token");
        String expires = AdminJson.member(link.body(), "expires");
        return url == null || secret == null || expires == null
                ? link
                : AdminJson.ok(linkJson(url, new Token(secret, Long.parseLong(expires))));
    }

    private static Object linkJson(String url, Token token) {
        return Map.of(
                "token", token.secret(), "url", link(url, token), "expires", token.expiresMillis());
    }

    /** Returns a one-time link that logs in as the owner, or null if there is no console. */
    public @Nullable String link() {
        String url = consoleUrl.get();
        return url == null ? null : link(url, sessions.oneTimeToken());
    }

    /** Puts the token in the URL fragment, which browsers do not send to servers or proxies. */
    private static String link(String url, Token token) {
        return url + "#token=" + token.secret();
    }
}
