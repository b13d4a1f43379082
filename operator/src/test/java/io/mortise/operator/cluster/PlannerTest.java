// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.mortise.operator.cluster.MemberPod.State;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A pod is one letter: Ready, Started, Not started, Maintenance or Terminating, in lower case if it
 * is outdated, and a dot if it is missing. A member of the roster is Active, In sync, Behind,
 * Leaving, or in sync but loading its State. An empty roster means that no active node has
 * answered. Two further letters are pods that cannot be scheduled: Unschedulable, and Preferred,
 * the only one without a required anti-affinity.
 */
final class PlannerTest {
    static final String WANTED = "new";
    private static final Map<Character, State> PODS =
            Map.of(
                    'R',
                    State.READY,
                    'S',
                    State.STARTED,
                    'N',
                    State.NOT_STARTED,
                    'U',
                    State.NOT_STARTED,
                    'P',
                    State.NOT_STARTED,
                    'M',
                    State.MAINTENANCE,
                    'T',
                    State.TERMINATING);

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
a new cluster starts all nodes         | 5 | ''    | ''    | Scale[replicas=5]
it waits for the first election        | 3 | SSN   | ''    | Wait[phase=NoActiveNode
nothing is left to do                  | 3 | RRR   | IAI   | Done[state=Ready
a member is down                       | 3 | RSR   | ABI   | Wait[phase=NotInSync, cause=Waiting for the nodes [1]
0 stops without a roster               | 0 | RSR   | ''    | Scale[replicas=0]
a stopped cluster                      | 0 | ''    | ''    | Done[state=Stopped
an update begins with a passive node   | 3 | rrr   | IIA   | Restart[id=1]
and continues with the other           | 3 | rRr   | IIA   | Restart[id=0]
the active node is last                | 3 | RRr   | IIA   | Restart[id=2]
and waits for a node that is loading   | 3 | RRr   | ISA   | Wait[phase=Updating, cause=Waiting for the nodes [1] to load
a passive node does not wait for it    | 3 | rRr   | ISA   | Restart[id=0]
the roster still has an evicted pod    | 3 | rrt   | AII   | Wait[phase=Updating
or a pod that is gone                  | 3 | rr.   | AII   | Wait[phase=Updating
or takes its successor for it          | 3 | rrS   | AII   | Wait[phase=Updating
a ready pod has fallen behind          | 3 | rrR   | AIB   | Wait[phase=Updating
the active node waits for it too       | 3 | rRR   | AIB   | Wait[phase=Updating
the member that is behind goes first   | 3 | rsr   | IBA   | Restart[id=1]
five nodes also stop only one          | 5 | rrrsS | AIIBB | Wait[phase=Updating
no update without a roster             | 3 | rrr   | ''    | Wait[phase=NoActiveNode
a corrected spec reaches a stuck pod   | 3 | rrn   | AIB   | Replace[id=2]
also if no pod has ever started        | 3 | nnn   | ''    | Replace[id=2]
a revision that does not start stays   | 3 | nnN   | ''    | Wait[phase=NoActiveNode
the kubelet's report may be late       | 3 | rnR   | AIB   | Wait[phase=Updating
the scheduler's reason is reported     | 3 | SUU   | ''    | Wait[phase=NoActiveNode, cause=. The pod of node 1 cannot be scheduled: no machine fits
a relaxed anti-affinity spreads        | 3 | suP   | ''    | Replace[id=1]
also to a started pod that repels      | 3 | sPP   | ''    | Replace[id=0]
which is deleted only once             | 3 | tPP   | ''    | Wait[phase=NoActiveNode
but not while a pod serves             | 3 | rsP   | ''    | Wait[phase=NoActiveNode
another unschedulable revision stays   | 3 | ssU   | ''    | Wait[phase=NoActiveNode
maintenance ends pod by pod            | 3 | mmS   | ''    | Replace[id=1]
growing adds one pod                   | 5 | RRR   | AII   | Scale[replicas=4]
the next waits for its admission       | 5 | RRRR  | AII   | Wait[phase=Scaling
and for its vote                       | 5 | RRRR  | AIIB  | Wait[phase=Scaling
then it follows                        | 5 | RRRR  | AIII  | Scale[replicas=5]
no growth while a member is down       | 5 | RSR   | ABI   | Wait[phase=Scaling
an update precedes growth              | 5 | rrr   | AII   | Restart[id=2]
shrinking removes the last member      | 3 | rrrrr | IIIIA | Remove[id=4]
its pod stays while it leaves          | 3 | RRRRR | AIIIL | Wait[phase=Scaling
and goes afterwards                    | 3 | RRRRN | AIII  | Scale[replicas=4]
then the next member follows           | 3 | RRRR  | AIII  | Remove[id=3]
not while a staying member is down     | 3 | RSRRR | ABIII | Wait[phase=Scaling
a dead member can be removed           | 3 | RRRRN | AIIIB | Remove[id=4]
growth can be given up                 | 3 | RRRN  | AII   | Scale[replicas=3]
members without pods are removed       | 3 | RRR   | AIIBB | Remove[id=4]
or get their pods back                 | 5 | RRR   | AIIBB | Scale[replicas=5]
""")
    void choosesTheNextStep(String situation, int wanted, String pods, String roster, String step) {
        assertThat(
                        new Planner(wanted, WANTED, false, observe(pods, roster, WANTED, false))
                                .next()
                                .toString())
                .as(situation)
                .startsWith(step);
    }

    @Test
    void noPodIsRestartedBeforeItsSuccessorWouldBeCurrent() {
        assertThat(new Planner(3, WANTED, false, observe("rrr", "AII", "old", false)).next())
                .isInstanceOf(Step.Wait.class);
    }

    @Test
    void aRemovedMembersVolumeBlocksGrowth() {
        Step step = new Planner(5, WANTED, false, observe("RRR", "AII", WANTED, true)).next();

        assertThat(step.reason()).isEqualTo("VolumeNotEmpty");
        assertThat(step.message()).contains("node 3", "delete");
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', Scaling",
        "S, '', NotInSync",
        "r, '', Updating",
        "R, '', Standby",
        "r, A, Promoted"
    })
    void aStandbyIsUpdatedUntilItIsPromoted(String pods, String roster, String reason) {
        var planner = new Planner(1, WANTED, false, observe(pods, roster, WANTED, false));

        assertThat(planner.nextForStandby().reason()).isEqualTo(reason);
    }

    @Test
    void maintenanceNeedsNoMajority() {
        assertThat(new Planner(3, WANTED, true, observe("sst", "", WANTED, false)).next())
                .isEqualTo(new Step.Replace(1));
        assertThat(new Planner(3, WANTED, true, observe("MMM", "", WANTED, false)).next())
                .isEqualTo(Step.Done.MAINTENANCE);
    }

    @ParameterizedTest
    @CsvSource({"RRR, AII, true", "rRR, AII, false", "SRR, BIA, false", "RRRR, AIII, false"})
    void brokerNodesFollowTheMembers(String pods, String roster, boolean follow) {
        assertThat(
                        new Planner(3, WANTED, false, observe(pods, roster, WANTED, false))
                                .membersAreCurrent())
                .isEqualTo(follow);
    }

    static Observation observe(
            String pods, String roster, String revision, boolean nextClaimExists) {
        Map<Integer, MemberPod> byId = new HashMap<>();
        for (int id = 0; id < pods.length(); id++) {
            char letter = pods.charAt(id);
            State state = PODS.get(Character.toUpperCase(letter));
            if (state != null) {
                byId.put(
                        id,
                        new MemberPod(
                                id,
                                Character.isUpperCase(letter) ? WANTED : "old",
                                state,
                                letter == 'P' ? List.of() : List.of(new PodAffinityTerm()),
                                "uUP".indexOf(letter) >= 0 ? "no machine fits" : null));
            }
        }
        var members = new TreeMap<Integer, Roster.State>();
        for (int id = 0; id < roster.length(); id++) {
            members.put(
                    id,
                    switch (roster.charAt(id)) {
                        case 'B' -> Roster.State.BEHIND;
                        case 'L' -> Roster.State.LEAVING;
                        default -> Roster.State.IN_SYNC;
                    });
        }
        return new Observation(
                pods.length(),
                revision,
                byId,
                nextClaimExists,
                roster.isEmpty()
                        ? null
                        : new Roster(
                                roster.indexOf('A'),
                                members,
                                new TreeMap<>(),
                                roster.contains("S") ? List.of(roster.indexOf('S')) : List.of()),
                "");
    }
}
