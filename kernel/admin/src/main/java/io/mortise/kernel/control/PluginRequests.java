// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.control;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.admin.AdminJson;
import io.mortise.kernel.admin.AdminResource;
import io.mortise.kernel.admin.CallerRights;
import io.mortise.kernel.plugin.BundleFile;
import io.mortise.kernel.plugin.BundleFindings;
import io.mortise.kernel.plugin.BundlePeers;
import io.mortise.kernel.plugin.BundleSignature;
import io.mortise.kernel.plugin.Capability;
import io.mortise.kernel.plugin.HandoverResult;
import io.mortise.kernel.plugin.MemberBundles;
import io.mortise.kernel.plugin.PluginDescriptor;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.PluginPlan;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.kernel.plugin.PluginVersions;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Serves {@code /api/v1/plugins} and {@code /api/v1/doctor}. These are not ordinary routes, because
 * the control socket streams bundles to {@link #upload}.
 */
public final class PluginRequests implements AdminResource {
    private static final Logger LOG = LoggerFactory.getLogger(PluginRequests.class);
    private static final String ROOT = "/api/v1/plugins";
    private static final String VERIFY = ROOT + "/verify";
    private static final String ONE = ROOT + "/{id}";
    private static final String ROLLBACK = "rollback";
    private static final String DOCTOR = "/api/v1/doctor";
    private static final List<String> UPLOADS = List.of("POST " + ROOT, "POST " + VERIFY);
    private static final int FORBIDDEN = 403;

    /**
     * The parameter with which a passive node names an upload that the active node must fetch from
     * it.
     */
    private static final String UPLOADED = "uploaded";

    /**
     * Uploading a bundle requires the right for all plugins, because its code can do anything,
     * whatever its id is.
     */
    private static final String EVERY_PLUGIN = "*";

    private final PluginHost host;

    /** The handlers by method and path pattern, except for uploads. */
    private final Map<String, Answer> answers = new LinkedHashMap<>();

    private interface Answer {
        Object to(CallerRights rights, String id, boolean force) throws IOException;
    }

    public PluginRequests(PluginHost host) {
        this.host = host;
        answers.put("GET " + DOCTOR, (_, _, _) -> Map.of("findings", host.doctor()));
        answers.put("GET " + ROOT, (rights, _, _) -> list(rights));
        answers.put("GET " + ONE, (_, id, _) -> row(host.status(id)));
        answers.put("DELETE " + ONE, (_, id, force) -> ownRow(uninstall(id, force)));
        answers.put("POST " + ONE + "/start", (_, id, _) -> row(host.start(id)));
        answers.put("POST " + ONE + "/stop", (_, id, _) -> row(host.stop(id)));
        answers.put("POST " + ONE + "/" + ROLLBACK, (_, id, _) -> upgradedRow(host.rollback(id)));
    }

    private PluginStatus uninstall(String id, boolean force) {
        try {
            return host.uninstall(id, force);
        } catch (RefusedException refused) {
            Refusal refusal = refused.refusal();
            if (refusal.reason() != Reason.IN_USE || host.status(id).kind() != PluginKind.STORAGE) {
                throw refused;
            }
            throw new RefusedException(
                    Reason.IN_USE,
                    refusal.message()
                            + ". To move a topic, run 'mortise topic move TOPIC --engine NAME'");
        }
    }

    @Override
    public List<String> operations() {
        return Stream.concat(answers.keySet().stream(), UPLOADS.stream()).toList();
    }

    @Override
    public boolean owns(String path) {
        return path.equals(DOCTOR) || path.equals(ROOT) || path.startsWith(ROOT + "/");
    }

    @Override
    public Response handle(CallerRights rights, Request request) {
        if (streams(request.method(), request.path())) {
            var body = new ByteArrayInputStream(request.body());
            return upload(rights, request.path(), request.query(), body);
        }
        Refusal denied = denied(rights, request.method(), request.path());
        if (denied != null) {
            return refusal(FORBIDDEN, denied);
        }
        try {
            boolean force = "true".equals(request.query().get("force"));
            return AdminJson.ok(answer(rights, request.method(), request.path(), force));
        } catch (RefusedException refused) {
            return refusal(refused.refusal());
        } catch (IOException | RuntimeException failed) {
            return bug(failed);
        }
    }

    /**
     * Returns a refusal if the caller may not make the request, otherwise null. The plugin list is
     * filtered instead of refused.
     */
    private static @Nullable Refusal denied(CallerRights rights, String method, String path) {
        String[] names = names(path);
        if (path.equals(DOCTOR)) {
            return rights.onBroker(Operation.ALTER); // The doctor may pause the broker.
        } else if (names.length == 1) {
            return null;
        } else if (names.length > 2 && names[2].equals(ROLLBACK)) {
            return onPlugin(rights, Operation.CREATE, EVERY_PLUGIN); // As for uploading that jar.
        }
        Operation operation =
                switch (method) {
                    case "GET" -> Operation.DESCRIBE;
                    case "DELETE" -> Operation.DELETE;
                    default -> Operation.ALTER;
                };
        return onPlugin(rights, operation, names[1]);
    }

    private static @Nullable Refusal onPlugin(CallerRights rights, Operation operation, String id) {
        return rights.refusal(TenantId.DEFAULT, operation, ResourceType.PLUGIN, id);
    }

    /** Splits the path after the root into an empty segment, the plugin id and the action. */
    private static String[] names(String path) {
        return path.substring(Math.min(path.length(), ROOT.length())).split("/", -1);
    }

    /** Returns true if the request's body is a bundle, which must be passed to {@link #upload}. */
    boolean streams(String method, String path) {
        return UPLOADS.contains(method + " " + path);
    }

    /** Receives a bundle as a stream, and verifies, installs or upgrades it. Blocks. */
    Response upload(CallerRights rights, String path, Map<String, String> query, InputStream body) {
        String offered = query.get("id");
        Refusal denied =
                onPlugin(rights, Operation.CREATE, offered == null ? EVERY_PLUGIN : offered);
        if (denied != null) {
            return refusal(FORBIDDEN, denied);
        }
        var names = new UploadName(query.getOrDefault("file", ""));
        try {
            BundleFile received =
                    offered != null ? host.receiveOffered(offered) : receive(query, body);
            names.keptAs(received.name());
            if (path.equals(VERIFY)) {
                return AdminJson.ok(verified(received, names));
            }
            boolean upgrade = "true".equals(query.get("upgrade"));
            return AdminJson.ok(
                    upgrade ? upgradedRow(host.upgrade(received)) : row(host.install(received)));
        } catch (RefusedException refused) {
            return refusal(names.in(refused.refusal()));
        } catch (IOException | RuntimeException failed) {
            return bug(failed);
        }
    }

    private BundleFile receive(Map<String, String> query, InputStream body) throws IOException {
        MemberBundles member = host.member();
        String hash = query.get(UPLOADED);
        if (member != null && hash != null) {
            return member.fetch(hash);
        }
        String signature = query.get("signature");
        return host.receive(body, signature == null ? null : BundleSignature.parse(signature));
    }

    /**
     * Receives a bundle that is too large for one request on a passive node, and has the active
     * node fetch it. Blocks.
     */
    Response forward(
            String path,
            Map<String, String> query,
            InputStream body,
            Function<Request, Response> active)
            throws IOException {
        MemberBundles member = requireNonNull(host.member());
        try {
            member.peers().requireReachable();
            BundleFile received = receive(query, body);
            try {
                return member.offering(
                        received,
                        hash -> {
                            Map<String, String> named = new HashMap<>(query);
                            named.put(UPLOADED, hash);
                            return active.apply(
                                    new Request("POST", path, named, null, new byte[0]));
                        });
            } finally {
                host.discard(received);
            }
        } catch (RefusedException refused) {
            return refusal(refused.refusal());
        }
    }

    private Map<String, @Nullable Object> verified(BundleFile received, UploadName names)
            throws IOException {
        var answer = new LinkedHashMap<String, @Nullable Object>();
        try {
            BundleFindings findings = host.review(received);
            answer.put("faults", findings.faults().stream().map(names::in).toList());
            answer.put("warnings", findings.warnings().stream().map(names::in).toList());
            answer.put("signer", host.signer(received));
        } catch (RefusedException refused) {
            answer.putIfAbsent("faults", List.of(names.in(refused.refusal().message())));
        } finally {
            answer.put("plan", plan(received));
            host.discard(received);
        }
        return answer;
    }

    /**
     * Describes what installing the bundle would do. Returns null if it has no valid descriptor.
     */
    private @Nullable Map<String, @Nullable Object> plan(BundleFile received) {
        PluginPlan plan;
        try {
            plan = host.plan(received);
        } catch (RefusedException amongTheFaults) {
            return null;
        }
        PluginDescriptor next = plan.next();
        PluginDescriptor installed = plan.installed();
        var row = new LinkedHashMap<String, @Nullable Object>();
        row.put("action", plan.action().name().toLowerCase(Locale.ROOT));
        row.put("id", next.id());
        row.put("kind", next.kind().text());
        row.put("version", next.version());
        row.put("installedVersion", installed == null ? null : installed.version());
        row.put("licence", next.licence());
        row.put("capabilities", texts(next.capabilities()));
        row.put("newCapabilities", texts(plan.newCapabilities()));
        row.put("listeners", next.listeners() == null ? List.of() : next.listeners());
        row.put("upgrade", plan.upgrade().name().toLowerCase(Locale.ROOT));
        row.put("usedBy", plan.usedBy());
        return row;
    }

    private static List<String> texts(Set<Capability> capabilities) {
        return capabilities.stream().map(Capability::text).sorted().toList();
    }

    private Object answer(CallerRights rights, String method, String path, boolean force)
            throws IOException {
        String[] names = names(path);
        String id = names.length > 1 ? names[1] : "";
        String pattern = names.length > 1 ? ONE + path.substring((ROOT + "/" + id).length()) : path;
        Answer answer = answers.get(method + " " + pattern);
        if (answer == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE, method + " " + path + " is not a known operation");
        }
        return answer.to(rights, id, force);
    }

    private Object list(CallerRights rights) {
        return Map.of(
                "plugins", visible(rights).map(this::row).toList(), "offered", host.offered());
    }

    private Stream<PluginStatus> visible(CallerRights rights) {
        return host.list().stream()
                .filter(
                        it ->
                                rights.allow(
                                        TenantId.DEFAULT,
                                        Operation.DESCRIBE,
                                        ResourceType.PLUGIN,
                                        it.id()));
    }

    private Map<String, @Nullable Object> row(PluginStatus status) {
        Map<String, @Nullable Object> row = ownRow(status);
        MemberBundles member = host.member();
        if (member != null) {
            row.put(
                    "nodes",
                    member.peers().states(status).stream().map(PluginRequests::nodeRow).toList());
        }
        return row;
    }

    private Map<String, @Nullable Object> upgradedRow(PluginStatus status) {
        Map<String, @Nullable Object> row = row(status);
        HandoverResult handover = host.lastHandover(status.id());
        if (handover != null) {
            var connections = new LinkedHashMap<String, @Nullable Object>();
            connections.put("kept", handover.kept());
            connections.put("closed", handover.closed());
            connections.put("reason", handover.reason());
            row.put("connections", connections);
        }
        return row;
    }

    private Map<String, @Nullable Object> ownRow(PluginStatus status) {
        var row = new LinkedHashMap<String, @Nullable Object>();
        row.put("id", status.id());
        row.put("kind", status.kind().text());
        row.put("version", status.version());
        row.put("state", status.state().name());
        row.put("licence", status.licence());
        row.put("capabilities", texts(status.capabilities()));
        row.put("bundle", status.bundle());
        row.put("shipped", status.shipped());
        row.put("signer", status.signer());
        row.put("reason", status.reason());
        row.put("note", status.note());
        PluginVersions versions = host.versions(status);
        row.put("pinned", versions.pinned());
        row.put("availableVersion", versions.available());
        row.put("replacedVersion", versions.replaced());
        return row;
    }

    private static Map<String, @Nullable Object> nodeRow(BundlePeers.NodeState node) {
        var row = new LinkedHashMap<String, @Nullable Object>();
        row.put("id", node.id());
        row.put("version", node.version());
        row.put("state", node.state());
        row.put("reason", node.reason());
        return row;
    }

    private static Response refusal(Refusal refusal) {
        int status =
                switch (refusal.reason()) {
                    case UNKNOWN_RESOURCE -> 404;
                    case RESOURCE_EXISTS, IN_USE -> 409;
                    default ->
                            switch (refusal.remedy()) {
                                case FIX_REQUEST -> 400;
                                case RETRY_LATER -> 503;
                                case GO_ELSEWHERE -> 421;
                                case CALL_OPERATOR -> 500;
                            };
                };
        return refusal(status, refusal);
    }

    private static Response refusal(int status, Refusal refusal) {
        return AdminJson.refused(status, refusal);
    }

    private static Response bug(Exception failed) {
        LOG.error("A plugin command failed", failed);
        return refusal(new Refusal(Reason.INTERNAL_ERROR, PlainFailure.text(failed)));
    }
}
