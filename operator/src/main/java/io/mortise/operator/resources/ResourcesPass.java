// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.mortise.manifest.ApplyException;
import io.mortise.manifest.Change;
import io.mortise.manifest.InvalidManifestException;
import io.mortise.manifest.Plan;
import io.mortise.manifest.client.AdminApi;
import io.mortise.manifest.client.ApiException;
import io.mortise.manifest.client.HttpAdminApi;
import io.mortise.manifest.client.Login;
import io.mortise.operator.cluster.ClusterAccess;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** One pass over one valid resource: connect, plan, apply. */
final class ResourcesPass {
    private static final Logger LOG = LoggerFactory.getLogger(ResourcesPass.class);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    /** Other requests may wait for the hashes of many passwords. */
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(2);

    private static final long MAX_RESPONSE_BYTES = 16 << 20;

    /**
     * What the passes of one resource remember. Losing it costs only time.
     *
     * @param scope the broker and the tenant to which it applies
     */
    record Memory(List<String> scope, KnownPasswords passwords, Repairs repairs) {}

    private final KubernetesClient client;
    private final ObjectMeta resource;
    private final ResourcesSpec spec;
    private final Memory memory;
    private final NamespaceSecrets secrets;
    private boolean accepted;
    private int appliedChanges;
    private List<Change> withheldDeletions = List.of();

    ResourcesPass(KubernetesClient client, ObjectMeta resource, ResourcesSpec spec, Memory memory) {
        this.client = client;
        this.resource = resource;
        this.spec = spec;
        this.memory = memory;
        this.secrets =
                new NamespaceSecrets(
                        name ->
                                client.secrets()
                                        .inNamespace(resource.getNamespace())
                                        .withName(name)
                                        .get());
    }

    /** Returns true if the broker has found the spec valid during this pass. */
    boolean accepted() {
        return accepted;
    }

    /** Returns the deletions that this pass has found and was not allowed to make. */
    List<Change> withheldDeletions() {
        return withheldDeletions;
    }

    Outcome run(boolean mayDelete) {
        try (HttpAdminApi api = connect().withResponseLimit(MAX_RESPONSE_BYTES)) {
            Plan plan = plan(api, mayDelete);
            accepted = true;
            return apply(plan);
        } catch (InvalidSpec invalid) {
            return Outcome.of(Outcome.Reason.REFUSED, invalid.problems());
        } catch (InvalidManifestException invalid) {
            return Outcome.of(Outcome.Reason.REFUSED, InvalidSpec.problemsOf(invalid));
        } catch (IOException failure) {
            return Outcome.of(Outcome.Reason.BROKER_UNAVAILABLE, failure.getMessage());
        } catch (ApiException failure) {
            return Outcome.of(
                    failure.status() == 401
                            ? Outcome.Reason.LOGIN_REFUSED
                            : reason(failure.isTemporary()),
                    failure.getMessage());
        } catch (ApplyException failure) {
            return Outcome.of(reason(failure.isTemporary()), failure.getMessage());
        } catch (KubernetesClientException failure) {
            return Outcome.of(
                    Outcome.Reason.KUBERNETES_ERROR,
                    failure.getStatus() == null
                            ? failure.getMessage()
                            : failure.getStatus().getMessage());
        }
    }

    private static Outcome.Reason reason(boolean temporary) {
        return temporary ? Outcome.Reason.BROKER_UNAVAILABLE : Outcome.Reason.BROKER_ERROR;
    }

    private HttpAdminApi connect() throws IOException {
        return switch (spec.broker()) {
            case BrokerAddress.Cluster(String name) ->
                    ClusterAccess.open(client, resource.getNamespace(), name, WRITE_TIMEOUT);
            case BrokerAddress.Url(String url, String secret) -> connect(url, secret);
        };
    }

    private HttpAdminApi connect(String url, String secret) {
        try {
            Login login =
                    Login.password(
                            secrets.require(secret, "username"),
                            secrets.require(secret, "password"));
            return new HttpAdminApi(url, secrets.find(secret, "ca.crt"), login, WRITE_TIMEOUT);
        } catch (IOException missing) {
            throw new InvalidSpec(
                    BrokerAddress.FIELD + ".secret", String.valueOf(missing.getMessage()));
        } catch (IllegalArgumentException invalid) {
            throw new InvalidSpec(BrokerAddress.FIELD, String.valueOf(invalid.getMessage()));
        }
    }

    private Plan plan(HttpAdminApi api, boolean mayDelete) {
        HttpAdminApi reads = api.withTimeout(READ_TIMEOUT);
        String caller = currentUser(reads);
        memory.passwords().confirm(spec.users(), (user, password) -> logsIn(reads, user, password));
        AdminApi timed =
                (method, path, body) ->
                        (method.equals("GET") ? reads : api).send(method, path, body);
        Plan plan =
                Plan.of(spec.manifest(), memory.passwords().around(timed), secrets, spec.pruning());
        if (!mayDelete) {
            withheldDeletions =
                    plan.changes().stream()
                            .filter(it -> it.action() == Change.Action.DELETE)
                            .toList();
        }
        if (!withheldDeletions.isEmpty()) {
            plan =
                    Plan.of(
                            spec.manifest(),
                            memory.passwords().around(timed),
                            secrets,
                            spec.pruning().keepingOmitted());
        }
        for (Change change : plan.changes()) {
            if (change.kind().equals("user")
                    && change.name().equals(caller)
                    && (change.details().contains("password")
                            || change.details().contains("credential"))) {
                throw new InvalidSpec(
                        "spec.users[" + spec.users().indexOf(caller) + "]",
                        "the operator logs in as this user, and another password would lock it"
                                + " out");
            }
        }
        return plan;
    }

    private static String currentUser(AdminApi api) {
        return api.send("GET", "/me", null).path("user").asText();
    }

    private static boolean logsIn(HttpAdminApi api, String user, String password) {
        try {
            return currentUser(api.withLogin(Login.password(user, password))).equals(user);
        } catch (IllegalArgumentException invalidHeaderValue) {
            return false;
        } catch (ApiException refused) {
            if (refused.isTemporary()) {
                throw refused;
            }
            return false;
        }
    }

    private Outcome apply(Plan plan) {
        List<Change> contested =
                memory.repairs()
                        .contested(
                                List.of(resource.getGeneration(), secrets.versions()),
                                plan.changes());
        if (!contested.isEmpty()) {
            Change first = contested.getFirst();
            return Outcome.of(
                    Outcome.Reason.CONTESTED,
                    "Something else keeps changing the %s '%s'. It was restored %d times within %d minutes, so changes are suspended. Look for another MortiseResources, or in the broker's audit log"
                            .formatted(
                                    first.kind(),
                                    first.name(),
                                    Repairs.MAX_REPAIRS,
                                    Repairs.WINDOW.toMinutes()));
        }
        if (!plan.changes().isEmpty()) {
            // The status shows the warnings about these changes only until the next pass.
            plan.warnings().stream().limit(Outcome.MAX_ENTRIES).forEach(this::log);
        }
        plan.apply(this::record);
        return new Outcome(
                Outcome.Reason.APPLIED, "The broker matches the spec", List.of(), plan.warnings());
    }

    private void record(Change change) {
        memory.repairs().record(change);
        if (++appliedChanges <= Outcome.MAX_ENTRIES) {
            log(change.toString());
        }
    }

    private void log(String text) {
        LOG.info("{}/{}: {}", resource.getNamespace(), resource.getName(), Outcome.shorten(text));
    }
}
