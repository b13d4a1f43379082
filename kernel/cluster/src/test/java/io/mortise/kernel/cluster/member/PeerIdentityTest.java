// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import static io.mortise.kernel.cluster.member.TestCluster.awaitProblem;
import static io.mortise.kernel.cluster.member.TestCluster.awaitReachable;
import static io.mortise.kernel.cluster.member.TestCluster.founded;
import static io.mortise.kernel.cluster.member.TestCluster.freePeers;
import static io.mortise.kernel.cluster.member.TestCluster.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.peer.TestKeys;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.spi.RefusedException;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

final class PeerIdentityTest {
    private final TestCluster cluster = new TestCluster();

    @TempDir private Path root;

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void threeNodesStoreTheSameList() throws Exception {
        cluster.key = TestKeys.load(root, TestKeys.FIRST);
        List<Members> nodes = cluster.found(root);
        List<Member> members = founded(nodes.getFirst());
        assertThat(members).extracting(Member::nodeId).containsExactly(0, 1, 2);
        assertThat(members).extracting(Member::directoryId).doesNotHaveDuplicates();
        assertThat(founded(nodes.get(1))).isEqualTo(members);
        assertThat(founded(nodes.get(2))).isEqualTo(members);
    }

    @Test
    void aReleaseBelowTheMinimumStopsANodeUnlessTheLevelIsRaised() throws Exception {
        cluster.found(root).forEach(Members::close);
        int outdated = FeatureLevel.MINIMUM.number() - 1;
        cluster.open(2, root.resolve("2"), () -> TestCluster.report(2, outdated));
        Members early = cluster.open(0, root.resolve("0"));
        assertThat(early.removal().toCompletableFuture().get(60, TimeUnit.SECONDS).message())
                .contains("node 2 runs a release before 0.9.0", "upgrade them at once");
        assertThat(early.isMajorityUpgraded()).isFalse();
        early.close();

        cluster.contents =
                new DirectoryContents(
                        DirectoryContents.Owner.MEMBER, "id", null, FeatureLevel.MINIMUM.number());
        Members raised = cluster.open(0, root.resolve("0"));
        awaitProblem(raised, 2, "runs a release before 0.9.0");
        cluster.open(1, root.resolve("1"));
        awaitReachable(raised, 1);
        assertThat(raised.removal().toCompletableFuture()).isNotDone();
    }

    @Test
    void aMajorityIsUpgradedWithoutTheAbsentNode() throws Exception {
        cluster.found(root).forEach(Members::close);
        Members first = cluster.open(0, root.resolve("0"));
        assertThat(first.isMajorityUpgraded()).isFalse();

        cluster.open(1, root.resolve("1"));

        Await.until("an upgraded majority", first::isMajorityUpgraded);
    }

    @Test
    void foundingWaitsForAllNodes() throws Exception {
        Members first = cluster.open(0, root.resolve("0"));
        Members second = cluster.open(1, root.resolve("1"));
        awaitReachable(first, 1);
        awaitProblem(first, 2, "refused");
        assertThat(first.entered().toCompletableFuture()).isNotDone();
        Members late = cluster.open(2, root.resolve("2"));
        assertThat(founded(late)).isEqualTo(founded(first)).isEqualTo(founded(second));
    }

    @Test
    void closeEndsTheWait() throws Exception {
        Members alone = cluster.open(0, root);
        alone.close();
        assertThatThrownBy(() -> founded(alone)).hasMessageContaining("SHUTTING_DOWN");
    }

    @Test
    void restartNeedsNoPeerAndTakesAddressesFromTheConfiguration() throws Exception {
        List<Members> nodes = cluster.found(root);
        List<MemberId> ids = founded(nodes.getFirst()).stream().map(Member::id).toList();
        nodes.forEach(Members::close);
        cluster.peers = freePeers(0, 1, 2);
        Members restarted = cluster.open(1, root.resolve("1"));
        assertThat(restarted.entered().toCompletableFuture()).isDone();
        assertThat(founded(restarted)).extracting(Member::id).isEqualTo(ids);
        assertThat(founded(restarted).getFirst().port()).isEqualTo(cluster.peers.getFirst().port());
    }

    @Test
    void nodeThatMissedTheFoundingAdoptsTheListOfOnePeer() throws Exception {
        List<Members> nodes = cluster.found(root);
        nodes.get(1).close();
        nodes.get(2).close();
        Files.delete(root.resolve("2/members"));
        assertThat(founded(cluster.open(2, root.resolve("2"))))
                .isEqualTo(founded(nodes.getFirst()));
    }

    @Test
    void emptyDiskWaitsUntilARosterNamesIt() throws Exception {
        List<Members> nodes = cluster.found(root);
        nodes.get(2).close();
        Members replaced = cluster.open(2, root.resolve("empty"));
        awaitProblem(nodes.getFirst(), 2, "another data directory");
        awaitReachable(replaced, 0);
        assertThat(replaced.waitingFor()).contains("until an active node admits it");
        assertThat(root.resolve("empty/members")).doesNotExist();

        KnownMembers first = nodes.getFirst().known();
        first.learn(first.roster().with(replaced.known().self().with(Membership.REPLACING)));

        assertThat(founded(replaced)).isEqualTo(first.roster().members());
        assertThat(replaced.known().founders()).isEqualTo(first.founders());
        awaitReachable(nodes.get(1), 2);
        replaced.close();
        Members old = cluster.open(2, root.resolve("2"));
        assertThat(old.removal().toCompletableFuture().get(60, TimeUnit.SECONDS).message())
                .contains("replaced by another data directory");
        old.close();
        assertThat(cluster.open(2, root.resolve("2")).entered().toCompletableFuture()).isNotDone();
    }

    @Test
    void majorityOfEmptyDisksFoundsNoSecondCluster() throws Exception {
        cluster.found(root).forEach(Members::close);
        Members first = cluster.open(1, root.resolve("empty1"));
        Members second = cluster.open(2, root.resolve("empty2"));
        awaitReachable(first, 2);
        cluster.open(0, root.resolve("0"));
        for (Members empty : List.of(first, second)) {
            awaitReachable(empty, 0);
            assertThat(empty.waitingFor()).contains("mortise cluster recover");
            assertThat(empty.awaitsFounder()).isFalse();
        }
    }

    @Test
    void emptiedFoundersWaitForAMemberThatTheirConfigurationLacks() throws Exception {
        List<Members> founders = cluster.found(root);
        var original = cluster.peers;
        cluster.peers = Stream.concat(original.stream(), freePeers(3).stream()).toList();
        Members added = cluster.open(3, root.resolve("3"));
        KnownMembers first = founders.getFirst().known();
        first.learn(first.roster().with(added.known().self()));
        founded(added);
        founders.forEach(Members::close);
        awaitProblem(added, 0, "refused");
        cluster.peers = original;

        Members emptied = cluster.open(0, root.resolve("empty"));

        Await.until(
                "the survivor is known",
                () ->
                        String.valueOf(emptied.waitingFor())
                                .contains("until an active node admits it"));
    }

    @Test
    void aSingleNodeIsTheOnlyFounder() throws Exception {
        Members first = cluster.open(1, root.resolve("1"));
        cluster.open(2, root.resolve("2"));
        Await.until("only the founder is missing", first::awaitsFounder);
        cluster.contents =
                new DirectoryContents(DirectoryContents.Owner.SINGLE_NODE, "id", null, 1);

        Members founder = cluster.open(0, root.resolve("0"));

        assertThat(founded(first))
                .extracting(Member::membership)
                .containsExactly(Membership.VOTER, Membership.JOINING, Membership.JOINING);
        assertThat(first.known().founders()).containsExactly(founder.known().self().id());
    }

    @Test
    void twoSingleNodesAreRefused() throws Exception {
        cluster.contents =
                new DirectoryContents(DirectoryContents.Owner.SINGLE_NODE, "id", null, 1);
        Members first = cluster.open(0, root.resolve("0"));
        cluster.open(1, root.resolve("1"));

        assertThatThrownBy(() -> founded(first)).hasMessageContaining("both have data");
    }

    @Test
    void fourNodesFoundNoCluster() {
        cluster.peers = freePeers(0, 1, 2, 3);

        assertThatThrownBy(() -> cluster.found(root)).hasMessageContaining("3 or 5 nodes");
    }

    @Test
    void differentPeerListsAreRefusedAtFounding() throws Exception {
        Members first = cluster.open(0, root.resolve("0"));
        cluster.peers =
                List.of(cluster.peers.get(0), cluster.peers.get(1), freePeers(2).getFirst());
        cluster.open(1, root.resolve("1"));
        assertThatThrownBy(() -> founded(first))
                .hasMessageContainingAll("cluster.peers", "on node 1", "same list");
    }

    @Test
    void changedNodeIdsAreRefused() throws Exception {
        cluster.found(root).forEach(Members::close);
        assertThatThrownBy(() -> cluster.open(1, root.resolve("0")))
                .hasMessageContaining("belongs to node 0");
        cluster.peers = freePeers(0, 1, 3);
        assertThatThrownBy(() -> cluster.open(0, root.resolve("0")))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll("lacks node 2", "mortise cluster remove 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "members"})
    void damagedFileIsRefusedAndKept(String name) throws Exception {
        cluster.found(root).forEach(Members::close);
        Path file = root.resolve("0").resolve(name);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes);
        assertThatThrownBy(() -> cluster.open(0, root.resolve("0")))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll("cluster/" + name, "is damaged");
        assertThat(file).hasBinaryContent(bytes);
    }

    @Test
    void missingIdentityIsNotRecreated() throws Exception {
        cluster.found(root).forEach(Members::close);
        Files.delete(root.resolve("0/identity"));
        assertThatThrownBy(() -> cluster.open(0, root.resolve("0")))
                .hasMessageContaining("is missing");
        assertThat(root.resolve("0/identity")).doesNotExist();
    }

    @Test
    void nodeOfAnotherClusterIsUnreachable() throws Exception {
        cluster.found(root.resolve("a")).forEach(Members::close);
        cluster.found(root.resolve("b")).forEach(Members::close);
        Members node = cluster.open(0, root.resolve("a/0"));
        cluster.open(1, root.resolve("b/1"));
        awaitProblem(node, 1, "belongs to another cluster");
        assertThat(status(node, 1).reachable()).isFalse();
        assertThat(status(node, 1).report()).isNull();
    }
}
