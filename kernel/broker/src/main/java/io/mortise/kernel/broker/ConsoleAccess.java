// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import static io.mortise.kernel.config.ListenerConfig.ADMIN;

import io.mortise.kernel.admin.AdminLogins;
import io.mortise.kernel.admin.AdminRole;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.AdminServices;
import io.mortise.kernel.admin.RequestAudit;
import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ListenerConfig;
import io.mortise.kernel.config.Role;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SecretFile;
import io.mortise.kernel.runtime.Terminal;
import io.mortise.kernel.security.AccessRules;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.LoginSessions;
import io.mortise.kernel.security.MetadataUsers;
import io.mortise.kernel.security.Roles;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Pages;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.security.UserStore;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Tracks whether the web console is served and at which URL, and holds the parts of the admin API
 * that outlast a member's activation: the logins and the audit log. Thread-safe.
 */
public final class ConsoleAccess {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleAccess.class);
    private static final String TOKEN_FILE = "admin.token";
    private static final List<String> THIS_MACHINE = List.of("127.0.0.1", "0.0.0.0", "::");

    private final Deque<Pages> pages = new ConcurrentLinkedDeque<>();
    private final Listeners listeners;
    private final CurrentConfig config;
    private final UserStore users;
    private final Roles roles;
    private final AdminLogins logins;
    private final boolean firstStart;
    private final NodeCore node;
    private final AdminServices services;

    public ConsoleAccess(NodeCore node, BrokerSecurity security, CurrentConfig config)
            throws IOException {
        DiskFileLayer data = node.files();
        PluginEnvironment environment = node.environment();
        this.node = node;
        this.listeners = node.listeners();
        this.config = config;
        this.users = new MetadataUsers(environment.metadata());
        this.roles = new Roles(new AccessRules(environment.metadata()));
        this.firstStart = !data.exists(TOKEN_FILE);
        String token =
                SecretFile.readOrCreate(data.root().resolve(TOKEN_FILE), environment.random());
        var sessions = new LoginSessions(environment.clock(), environment.random());
        this.logins = new AdminLogins(token, security, sessions, roles, this::url);
        this.services =
                new AdminServices(
                        environment.scheduler(),
                        logins,
                        new RequestAudit(DiskFileLayer.ownerOnly(data.root()), environment.clock()),
                        security,
                        node.services().openApi(),
                        environment.metrics()::text,
                        node.alarms()::publicHealth);
    }

    /** Creates the router of a role, with the node routes of the optional services. */
    public AdminRouter newRouter(AdminRole role) throws IOException {
        var router = new AdminRouter(services, role);
        for (NodeService service : node.services().all()) {
            service.addNodeRoutes(node, router);
        }
        return router;
    }

    public AdminLogins logins() {
        return logins;
    }

    /**
     * Registers the console's pages. During a live upgrade two sets are registered, and the newer
     * is served.
     */
    public Registration serve(Pages offered) {
        pages.addFirst(offered);
        return () -> pages.remove(offered);
    }

    public @Nullable Pages pages() {
        return pages.peekFirst();
    }

    /**
     * Logs the console's URL. A login link goes only to a terminal, because anyone who reads it can
     * use it.
     */
    public void announce() {
        String url = url();
        if (url != null && !(offersLink() && Terminal.print(this::noticeWithLink))) {
            LOG.info(noticeWithoutLink(url));
        }
    }

    /**
     * Returns the console's URL for the user who has started the broker, or null if there is no
     * console.
     */
    @Nullable String notice() {
        String url = url();
        if (url == null) {
            return null;
        }
        return offersLink() ? noticeWithLink() : noticeWithoutLink(url);
    }

    private boolean offersLink() {
        return firstStart && !hasAdministrator();
    }

    private String noticeWithLink() {
        return "Console: "
                + logins.link()
                + " (logs in once, within an hour; 'mortise console' prints a new link)";
    }

    private static String noticeWithoutLink(String url) {
        return "Console: " + url + " ('mortise console' prints a link that logs in)";
    }

    private boolean hasAdministrator() {
        return users.all(TenantId.DEFAULT).stream()
                .anyMatch(it -> roles.of(it.tenant(), it.name()) == Role.ADMINISTRATOR);
    }

    /**
     * Returns the URL of the listener {@code admin}, or else of another listener of that protocol.
     * Returns null if there is no console.
     */
    private @Nullable String url() {
        if (pages.isEmpty()) {
            return null;
        }
        BrokerConfig configured = config.read();
        return listeners.endpoints().stream()
                .filter(it -> configured.listener(it.listener()).protocol().equals(ADMIN))
                .min(Comparator.comparing(it -> !it.listener().equals(ADMIN)))
                .map(it -> url(it, configured.listener(it.listener())))
                .orElse(null);
    }

    /** Prefers localhost, because a container's own host name is useless outside the container. */
    private static String url(Endpoint endpoint, ListenerConfig listener) {
        boolean here =
                listener.advertised() == null
                        && listener.bind().stream().anyMatch(THIS_MACHINE::contains);
        String host = here ? "localhost" : endpoint.host();
        return (listener.tls() == null ? "http://" : "https://")
                + (host.contains(":") ? "[" + host + "]" : host)
                + ":"
                + endpoint.port()
                + "/";
    }
}
