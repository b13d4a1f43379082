// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.connector.AbstractTestConnector;
import io.mortise.kernel.connector.ConnectorNode;
import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.partition.settings.LinkOwner;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.LinkRemote;
import io.mortise.spi.connector.LinkTask;
import io.mortise.spi.connector.RefusedWriteException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.testing.Await;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Interrupts a promotion and the copying back at the moments that real crashes rarely hit. */
class LinkCrashTest {
    private static final LinkConsent FORCE = new LinkConsent(true, false, _ -> {});

    private final Source source = new Source();
    private final ConnectorDefinition link = ConnectorNode.definition("l", List.of(), Map.of());

    /** A link, and its source with one partition that is empty at first. */
    private static final class Source extends AbstractTestConnector
            implements LinkConnector, LinkTask, LinkRemote {
        private final NavigableMap<Long, SinkRecord> committed = new ConcurrentSkipListMap<>();
        private final List<SinkRecord> open = new ArrayList<>();
        private volatile long end;
        private volatile int step = 1;
        private volatile boolean away;
        private volatile boolean forbidden;

        /** Whether the next commit takes effect before it fails, or null if it does not fail. */
        private volatile @Nullable Boolean failingCommit;

        Source() {
            super("link");
        }

        @Override
        public String compression(Settings settings) {
            return "none";
        }

        @Override
        public boolean followsDeletions(Settings settings) {
            return false;
        }

        @Override
        public List<String> groups(Settings settings) {
            return List.of();
        }

        @Override
        public SourceAccess access(TaskContext context) {
            return new SourceAccess(List.of(), List.of());
        }

        @Override
        public LinkTask task(TaskContext context) {
            return this;
        }

        @Override
        public LinkRemote remote(TaskContext context) {
            return this;
        }

        @Override
        public void start(Map<String, String> positions) throws RetriableException {
            if (away) {
                throw new RetriableException("the source is away", null);
            }
        }

        @Override
        public List<RemoteTopic> topics(Predicate<String> share) {
            return List.of(
                    new RemoteTopic(
                            "t",
                            new UUID(1, 1),
                            Map.of("retention.ms", "-1"),
                            List.of(new Range(0, end, end))));
        }

        @Override
        public void assign(List<Cursor> cursors) {}

        @Override
        public List<SourceRecord> poll() {
            return List.of();
        }

        @Override
        public List<Span> spans() {
            return List.of();
        }

        @Override
        public Map<String, List<GroupOffset>> groupOffsets() {
            return Map.of();
        }

        @Override
        public Slice read(String topic, int partition, long offset) {
            return new Slice(offset, end, List.copyOf(committed.tailMap(offset).values()));
        }

        @Override
        public void fence() {
            open.clear();
        }

        @Override
        public long[] write(List<SinkRecord> records) throws RefusedWriteException {
            if (forbidden) {
                throw new RefusedWriteException("not authorized", true, null);
            }
            long offset = end;
            for (SinkRecord record : records) {
                open.add(new SinkRecord("t", "t", 0, offset, 1, null, record.value(), List.of()));
                offset += step;
            }
            end = offset + 1; // The marker.
            return open.stream().mapToLong(SinkRecord::offset).toArray();
        }

        @Override
        public void commit() throws RetriableException {
            Boolean takesEffect = failingCommit;
            failingCommit = null;
            if (takesEffect == null || takesEffect) {
                open.forEach(it -> committed.put(it.offset(), it));
            }
            open.clear();
            if (takesEffect != null) {
                throw new RetriableException("no answer to the commit", null);
            }
        }

        @Override
        public Map<String, List<GroupOffset>> committedOffsets(Set<String> groups) {
            return Map.of();
        }

        @Override
        public void commitOffsets(String group, List<GroupOffset> offsets) {}

        @Override
        public void stop() {}

        @Override
        public void close() {}
    }

    private Registration start(ConnectorNode node) {
        Registration plugin = node.install(() -> List.of(source));
        ConnectorNode.done(node.runtime.create(link, ConnectorNode.OWNER));
        node.await("l", ConnectorStatus.State.RUNNING);
        return plugin;
    }

    private void awaitCopiedBack(ConnectorNode node) {
        Await.until("all is copied back", () -> node.links.promoted(link).getFirst().lag() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommitWithoutAnAnswerRepeatsAndLosesNothing(boolean takesEffect) throws Exception {
        try (var node = new ConnectorNode()) {
            start(node);
            node.links.promote(link, List.of(), true, FORCE);
            node.append("t", 0, "a");
            awaitCopiedBack(node);
            source.failingCommit = takesEffect;
            node.append("t", 0, "b", "c");
            Await.until(
                    "the failure",
                    () -> node.runtime.status("l").lastError().contains("no answer"));
            node.append("t", 0, "d");
            node.runtime.restart("l");
            awaitCopiedBack(node);

            assertThat(source.committed.values())
                    .map(it -> new String(it.value(), StandardCharsets.UTF_8))
                    .containsExactly("a", "b", "c", "d");
            Map<String, String> stored = node.positions.read(link.tenant(), "l");
            var pairs = OffsetPair.all(stored).get("t-0");
            assertThat(
                            Stream.of(0L, 1L, 2L, 3L)
                                    .map(it -> OffsetPair.find(pairs, it).remoteOffset(it)))
                    .containsExactlyElementsOf(source.committed.keySet());
            assertThat(PromotedPosition.of(stored, "t", 0).stray()).isEqualTo(-1);
        }
    }

    @Test
    void aTaskCompletesAnInterruptedPromotionWithoutTheSource() throws Exception {
        try (var node = new ConnectorNode()) {
            start(node);
            ConnectorNode.done(node.runtime.pause("l", true));
            node.links.promote(link, List.of(), false, FORCE);
            Topic topic = node.topics.find(link.tenant(), "t");
            // This is the state between the two steps of a promotion.
            ConnectorNode.done(node.topics.configureLinked(topic.id(), Map.of(), "l"));
            source.away = true;

            ConnectorNode.done(node.runtime.pause("l", false));

            Await.until("the topic is released", () -> LinkOwner.of(topic) == null);
        }
    }

    @Test
    void aLinkWithRecordsToCopyBackIsKeptAlsoWithoutItsPlugin() throws Exception {
        try (var node = new ConnectorNode()) {
            Registration plugin = start(node);
            node.links.promote(link, List.of(), true, FORCE);
            plugin.close();
            node.append("t", 0, "a");

            assertThat(node.links.previewDeletion(link, false))
                    .map(LinkFinding::message)
                    .containsExactly(
                            "link 'l' has not copied all of topic 't' back: 1 offsets remain");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSourceThatHasLostRecordsIsNeitherWrittenNorReturnedTo(boolean duringWrite)
            throws Exception {
        try (var node = new ConnectorNode()) {
            start(node);
            LinkControl control = node.links;
            control.promote(link, List.of(), true, FORCE);
            node.append("t", 0, "a", "b", "c");
            awaitCopiedBack(node);
            source.committed.tailMap(1L).clear();
            source.end = 1;
            if (!duringWrite) {
                assertThatThrownBy(() -> control.revert(link, List.of(), FORCE))
                        .hasMessageContaining("the source has lost records of partition 0");
                node.runtime.restart("l");
            }
            node.append("t", 0, "d");

            Await.until(
                    "the warning",
                    () ->
                            node.runtime
                                    .status("l")
                                    .lastError()
                                    .contains("the source has lost records"));
            source.end = 10;
            assertThatThrownBy(() -> control.revert(link, List.of(), FORCE))
                    .hasMessageContaining("the source has lost records of partition 0");
            assertThat(source.committed).containsOnlyKeys(0L);
        }
    }

    @Test
    void aForcedReturnSkipsNothingIfTheSourceRefusesTheTopic() throws Exception {
        try (var node = new ConnectorNode()) {
            start(node);
            source.forbidden = true;
            node.links.promote(link, List.of(), true, FORCE);
            node.append("t", 0, "a", "b");

            Await.until(
                    "the refusal",
                    () ->
                            Shortfall.all(node.positions.read(link.tenant(), "l"), "t-0").size()
                                    == 1);
            assertThatThrownBy(() -> node.links.revert(link, List.of(), FORCE))
                    .hasMessageContaining("the source refuses the topic (not authorized)");

            source.forbidden = false;
            node.pass(10);
            awaitCopiedBack(node);
            assertThat(source.committed).hasSize(2);
            assertThat(Shortfall.all(node.positions.read(link.tenant(), "l"), "t-0")).isEmpty();
        }
    }

    @Test
    void theStoredPairsAreLimited() throws Exception {
        try (var node = new ConnectorNode()) {
            start(node);
            source.step = 2; // Each record needs a pair.
            node.links.promote(link, List.of(), true, FORCE);
            int count = WriteBack.MAX_PAIRS + 10_000;
            for (int i = 0; i < count; i += 5_000) {
                node.append("t", 0, Collections.nCopies(5_000, "v").toArray(String[]::new));
            }
            awaitCopiedBack(node);

            var pairs = OffsetPair.all(node.positions.read(link.tenant(), "l")).get("t-0");
            assertThat(source.committed.size()).isEqualTo(count);
            assertThat(pairs.size()).isBetween(WriteBack.MAX_PAIRS / 2, WriteBack.MAX_PAIRS);
            assertThat(OffsetPair.find(pairs, 1)).isNull();
            assertThat(pairs.lastEntry().getValue().to()).isEqualTo(count);
        }
    }
}
