// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptions;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.mortise.operator.cluster.ClusterReconciler;
import io.mortise.operator.cluster.MortiseCluster;
import io.mortise.operator.resources.MortiseResources;
import io.mortise.operator.resources.ResourcesReconciler;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.File;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/**
 * Runs the reconcilers until the process ends. They store no state, so it needs no orderly stop.
 */
@Command(name = "mortise-operator", description = "Runs Mortise clusters in Kubernetes.")
public final class Main implements Callable<Integer> {
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int MAX_LIST_ATTEMPTS = 60;
    private static final Duration LIST_PAUSE = Duration.ofSeconds(1);

    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            description =
                    "The Kubernetes cluster and the login (default: the pod's service account, or"
                            + " kubectl's).")
    private @Nullable File kubeconfig;

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description = "Watches only this namespace. May be repeated (default: all).")
    private Set<String> namespaces = new HashSet<>();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    boolean help;

    private Main() {}

    /** Exits with 1 if the operator cannot start, and with 2 if the arguments are wrong. */
    public static void main(String[] arguments) {
        System.getProperties()
                .putIfAbsent(
                        "java.util.logging.SimpleFormatter.format", "%1$tF %1$tT %4$s %5$s%6$s%n");
        System.exit(new CommandLine(new Main()).execute(arguments));
    }

    private static List<Reconciler<?>> reconcilers(KubernetesClient client) {
        return List.of(
                new ClusterReconciler(client, Clock.systemUTC()),
                new ResourcesReconciler(client, Clock.systemUTC()));
    }

    @Override
    public Integer call() throws InterruptedException {
        if (kubeconfig != null && !(kubeconfig.isFile() && kubeconfig.canRead())) {
            System.err.println("mortise-operator: cannot read " + kubeconfig);
            return 1;
        }
        KubernetesClient client = connect();
        // With a pool of threads, passes that wait for slow brokers could hold up all others.
        var operator =
                new Operator(
                        settings ->
                                settings.withKubernetesClient(client)
                                        .withExecutorService(
                                                Executors.newVirtualThreadPerTaskExecutor()));
        for (Reconciler<?> reconciler : reconcilers(client)) {
            operator.register(
                    reconciler,
                    settings -> {
                        if (!namespaces.isEmpty()) {
                            settings.settingNamespaces(namespaces);
                        }
                    });
        }
        awaitKind(client, MortiseCluster.class);
        awaitKind(client, MortiseResources.class);
        operator.start();
        LoggerFactory.getLogger(Main.class)
                .info(
                        "The operator watches {}",
                        namespaces.isEmpty() ? "all namespaces" : namespaces);
        Thread.currentThread().join();
        return 0;
    }

    /**
     * Waits for the API server's cache of a new kind. Until that is filled, the server answers an
     * informer's list with 429, which would end the start.
     */
    private <T extends HasMetadata> void awaitKind(KubernetesClient client, Class<T> kind)
            throws InterruptedException {
        ListOptions cached = new ListOptionsBuilder().withResourceVersion("0").build();
        var resources =
                namespaces.isEmpty()
                        ? client.resources(kind).inAnyNamespace()
                        : client.resources(kind).inNamespace(namespaces.iterator().next());
        repeatWhileThrottled(() -> resources.list(cached), LIST_PAUSE);
    }

    /** Leaves other failures, and lasting throttling, for the informers to report. */
    static void repeatWhileThrottled(Runnable request, Duration pause) throws InterruptedException {
        for (int attempt = 0; attempt < MAX_LIST_ATTEMPTS; attempt++) {
            try {
                request.run();
                return;
            } catch (KubernetesClientException failed) {
                if (failed.getCode() != TOO_MANY_REQUESTS) {
                    return;
                }
            }
            Thread.sleep(pause);
        }
    }

    private KubernetesClient connect() {
        Config config =
                kubeconfig == null ? Config.autoConfigure(null) : Config.fromKubeconfig(kubeconfig);
        // A request that is repeated later would act on an outdated observation.
        config.setRequestRetryBackoffLimit(0);
        return new KubernetesClientBuilder().withConfig(config).build();
    }
}
