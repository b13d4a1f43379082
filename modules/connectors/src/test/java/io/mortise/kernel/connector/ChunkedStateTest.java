// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static io.mortise.kernel.connector.ConnectorNode.done;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.position.ChunkStore;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

@Tag("no-rerun")
class ChunkedStateTest {
    private static final List<String> TEXTS =
            List.of(
                    "",
                    "1:",
                    "-1:",
                    "é",
                    "温度",
                    "\ud800",
                    "\udc00",
                    "🌡",
                    "\uffff0041",
                    "x".repeat(200));

    private ConnectorNode node;

    @BeforeEach
    void start() throws IOException {
        node = new ConnectorNode();
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @Test
    void equalsAMapAcrossCrashesBeforeAndAfterCommits() throws Exception {
        var random = new Random(1);
        Map<String, String> model = new HashMap<>();
        String committed = null;
        ChunkedState state = load(null);
        for (int round = 0; round < (Boolean.getBoolean("mortise.deep") ? 1_000 : 200); round++) {
            Map<String, @Nullable String> changes =
                    randomChanges(random, round / 50 % 2 == 0 ? 10 : 95);
            Map<String, String> snapshot = state.entries().snapshot();
            state.write(changes);
            assertThat(new HashMap<>(snapshot)).isEqualTo(model);
            boolean crashes = random.nextInt(40) == 0;
            if (!crashes || random.nextBoolean()) {
                committed = state.range();
                changes.forEach((key, value) -> model.compute(key, (_, _) -> value));
            }
            if (crashes) {
                var files = node.crashed();
                node.close();
                node = ConnectorNode.after(files);
                state = load(committed);
            }
            state.deleteObsolete();
            assertThat(model).isEqualTo(state.entries());
            assertThat(node.positions.heapBytes())
                    .isLessThan(2 * state.entries().liveBytes() + 2_000);
        }
    }

    @Test
    void aCommitWritesInProportionToItsChanges() throws Exception {
        ChunkedState state = load(null);
        state.write(entries(40_000, "x".repeat(100)));
        long stateBytes = node.positions.heapBytes();
        for (int round = 0; round < 150; round++) {
            long before = node.positions.heapBytes();
            state.write(entries(400, round + "y".repeat(100)));
            assertThat(node.positions.heapBytes() - before).isLessThan(stateBytes / 8);
            assertThat(node.positions.heapBytes()).isLessThan(2 * stateBytes);
            state.deleteObsolete();
        }
        state.write(entries(40_000, null));
        state.deleteObsolete();
        assertThat(state.range()).isNull();
        assertThat(node.positions.heapBytes()).isZero();
    }

    @Test
    void aFencedOrClosedWriterChangesNoChunk() {
        ChunkStore fenced = store();
        ChunkStore current = store();
        done(current.write(1, "current"));
        assertThatThrownBy(() -> done(fenced.write(1, "stale")))
                .hasMessageContaining("newer writer");
        assertThatThrownBy(() -> done(fenced.retain(0, 0))).hasMessageContaining("newer writer");
        current.close();
        assertThatThrownBy(() -> done(current.write(1, "late"))).hasMessageContaining("retry");
        assertThat(store().read(1)).isEqualTo("current");
    }

    @Test
    void readsTheDocumentedFormatAndDetectsAMissingChunk() throws Exception {
        done(store().write(7, "1:a3:one1:b0:1:c1:x"));
        done(store().write(8, "1:c-1:"));
        assertThat(load("7 9").entries()).isEqualTo(Map.of("a", "one", "b", ""));
        assertThat(unloaded().load("7 10")).isFalse();
    }

    private static Map<String, @Nullable String> randomChanges(Random random, int deletedPercent) {
        Map<String, @Nullable String> changes = new HashMap<>();
        for (int i = random.nextInt(random.nextBoolean() ? 3 : 200); i >= 0; i--) {
            changes.put(
                    text(random) + text(random) + text(random),
                    random.nextInt(100) < deletedPercent ? null : text(random));
        }
        return changes;
    }

    private static String text(Random random) {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }

    private static Map<String, @Nullable String> entries(int count, @Nullable String value) {
        Map<String, @Nullable String> entries = new HashMap<>();
        IntStream.range(0, count).forEach(i -> entries.put("k" + i, value));
        return entries;
    }

    private ChunkStore store() {
        return node.positions.chunks(
                TenantId.DEFAULT, "p", done(node.positions.begin(TenantId.DEFAULT, "p")));
    }

    private ChunkedState unloaded() {
        return new ChunkedState(store(), node.memory.reserve("the state", "Shrink it"), 1);
    }

    private ChunkedState load(@Nullable String range) throws InterruptedException {
        ChunkedState state = unloaded();
        assertThat(state.load(range)).isTrue();
        return state;
    }
}
