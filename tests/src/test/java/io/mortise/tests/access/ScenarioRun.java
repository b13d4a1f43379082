// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.nats.WireClient;

import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Plays one seed in a new tenant of a running broker. */
final class ScenarioRun {
    private final Stage stage;
    private final List<AccessPath> paths = new ArrayList<>();

    private ScenarioRun(Stage stage) {
        this.stage = stage;
    }

    /**
     * Returns the scenario that it has played.
     *
     * @param folder for the seed's own broker, which it restarts
     */
    static Scenario play(
            EmbeddedBroker broker, HttpClient http, long seed, Findings findings, Path folder)
            throws Exception {
        // The first numbers of Random are alike for consecutive seeds.
        var random = new Random(seed * 0x9E3779B97F4A7C15L);
        Scenario scenario = ScenarioGenerator.generate(seed, random);
        var topology = new Topology(scenario, random);
        try (var owner = new TenantOwner(broker, scenario, http, topology)) {
            var model = new ReferenceModel(scenario.rules(), topology);
            new ScenarioRun(
                            new Stage(
                                    broker,
                                    http,
                                    scenario,
                                    topology,
                                    owner,
                                    model,
                                    new Probes(seed, owner, findings),
                                    random))
                    .play();
            if (!scenario.isolated()) {
                new UsersFileEdits(folder, http, random, topology, findings).check();
            }
        } catch (Exception | AssertionError e) {
            // A right that was wrongly granted can be the cause.
            String differences = String.join("\n", findings.differences());
            throw new AssertionError("seed " + seed + " could not be played\n" + differences, e);
        }
        return scenario;
    }

    private void play() throws Exception {
        checkPassingSubscriber();
        try {
            for (User user : stage.scenario().users()) {
                connect(user);
            }
            for (AccessPath path : paths) {
                path.subscribe();
            }
            stage.owner().publishMarks(stage.random());
            for (AccessPath path : paths) {
                path.read();
            }
            TenantEntries.check(stage);
            for (AccessPath path : paths) {
                path.write();
            }
            stage.probes().auditWrites();
        } finally {
            for (AccessPath path : paths) {
                path.close();
            }
        }
        RaisedRights.check(stage);
        ConnectorAuthors.check(stage);
        DeadLetterRoutes.check(stage);
    }

    private void connect(User user) throws Exception {
        paths.add(new AmqpPath(stage, user));
        paths.add(new JmsPath(stage, user));
        paths.add(new HttpPath(stage, user));
        if (user.isVisitor()) {
            paths.add(new SqlPath(stage, user));
        } else {
            paths.add(new MqttPath(stage, user));
            paths.add(new NatsPath(stage, user));
            paths.add(new KafkaPath(stage, user));
            paths.add(new RocketMqPath(stage, user));
            paths.add(new ManagementPath(stage, user));
        }
    }

    /** Runs first, because the readers that name {@code amq.default} do change its retention. */
    private void checkPassingSubscriber() throws Exception {
        var owner = new User("boss", stage.owner().account(), List.of());
        try (WireClient watcher = NatsPath.connect(stage, owner.account())) {
            assertThat(watcher.flush("SUB > 1")).isEmpty();
            stage.owner().publish("", "jobs", "unmarked");
            watcher.flush("UNSUB 1");
        }
        String mode =
                stage.owner()
                        .call("GET /topics/amq.default", "")
                        .path("configs")
                        .path("retention.mode")
                        .asText();
        stage.probes()
                .request(
                        "NATS",
                        owner,
                        "changes the retention of amq.default to " + mode,
                        Verdict.denyBy(Clause.WILDCARD_LEAVES_RETENTION),
                        !mode.equals("auto"));
    }
}
