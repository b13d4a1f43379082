// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.cluster.ClusterNetwork.Link;
import io.mortise.tests.cluster.History.Fault;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Moves a cluster under load to its standby, which is the node after its members. */
record SiteFaults(ClusterNetwork network, ClusterProcesses cluster, FaultRun run) {
    private static final Pattern COMPLETE = Pattern.compile("acknowledged after (\\S+)");
    private static final Pattern PAUSED = Pattern.compile("connector resume': (.*)");

    /** Cuts the standby off, so that it lacks acknowledged messages, and then kills all members. */
    void loseMembers() throws Exception {
        int standby = cluster.size();
        cluster.awaitVoters(standby);
        List<Integer> members = IntStream.range(0, cluster.size()).boxed().toList();
        network.cut(members.stream().map(it -> new Link(it, standby)).toList());
        run.beginBurst();
        run.awaitFurtherProgress();
        for (int id : members) {
            cluster.kill(id);
        }
        Fault fault = run.recordFault("the loss of all members");
        Matcher time =
                COMPLETE.matcher(cluster.node(standby).command("cluster", "promote", "--dry-run"));
        assertThat(time.find()).isTrue();
        Duration lag = Duration.between(Instant.parse(time.group(1)), Instant.now());
        long completeNanos = System.nanoTime() - lag.toNanos();
        promote(standby, "--force");
        run.awaitProgress(fault);
        run.accept(new LostEnd(completeNanos, fault.nanos(), System.nanoTime()));
    }

    /** Switches between the standby and the active node, which becomes the next standby. */
    void switchSites(int times) throws Exception {
        int active = cluster.awaitInSync();
        List<Integer> sites = List.of(cluster.size(), active);
        for (int done = 0; done < times; done++) {
            int standby = sites.get(done % 2);
            cluster.await("the standby " + standby, () -> isStandbyInSync(standby));
            run.beginBurst();
            promote(standby, "--planned");
            Fault fault = run.recordFault("the switch to node " + standby);
            for (int id = 0; done == 0 && id < cluster.size(); id++) {
                if (id != active) {
                    assertThat(cluster.awaitExit(id)).contains("was promoted");
                }
            }
            run.awaitProgress(fault);
        }
    }

    private boolean isStandbyInSync(int id) {
        try {
            return cluster.node(id)
                    .command("cluster", "status", "--wait", "0")
                    .contains("STANDBY NODE");
        } catch (IOException notInSync) {
            return false;
        }
    }

    private void promote(int id, String option) throws IOException {
        long startNanos = System.nanoTime();
        Matcher paused = PAUSED.matcher(cluster.node(id).command("cluster", "promote", option));
        System.out.printf(
                "promote %s took %.1f s%n", option, (System.nanoTime() - startNanos) / 1e9);
        assertThat(paused.find()).isTrue();
        cluster.node(id).command("connector", "resume", paused.group(1));
    }
}
