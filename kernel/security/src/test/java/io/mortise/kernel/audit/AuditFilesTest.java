// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.audit;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.security.Principal;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

@Tag("no-rerun")
class AuditFilesTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final VolatileFileLayer disk = new VolatileFileLayer(7);

    @Test
    void whatWasRecordedSurvivesEveryPowerLoss() throws IOException {
        for (int i = 1; i <= 40; i++) {
            append(open(1_000), 1);
            disk.crash();
            assertThat(backwards(open(1_000), 1_000)).isEqualTo(range(1, i).reversed());
        }
    }

    @Test
    void aTornLineHidesNoOther() throws IOException {
        append(open(10), 2);
        try (StorageFile file = disk.open("audit/0000000000000001.jsonl", OpenMode.WRITE)) {
            file.write(ByteBuffer.wrap("{\"id\":3,\"us\0\0".getBytes(UTF_8)), file.size());
        }
        AuditFiles files = open(10);
        append(files, 2);
        assertThat(backwards(files, 10)).containsExactly(4L, 3L, 2L, 1L);
    }

    @Test
    void pagesInBothDirectionsLeaveNothingOut() throws IOException {
        AuditFiles files = open(1_000);
        append(files, 200);
        for (int limit : List.of(1, 7, 1_000)) {
            assertThat(backwards(files, limit)).isEqualTo(range(1, 200).reversed());
            List<Long> ids = new ArrayList<>();
            for (long at = 0; at < 200; ) {
                AuditFiles.Events page = files.after(at, limit, _ -> true);
                ids.addAll(ids(page.events()).reversed());
                at = page.newest();
            }
            assertThat(ids).isEqualTo(range(1, 200));
        }
    }

    @Test
    void theOldestFileGoes() throws IOException {
        AuditFiles files = open(3);
        append(files, 100);
        assertThat(disk.list("audit")).hasSize(3);
        assertThat(backwards(files, 10)).startsWith(100L, 99L).doesNotContain(1L);
    }

    @Test
    void aFloodOfRefusalsIsRecordedInPartAndChangesInFull() throws IOException {
        AuditFiles files = open(1_000);
        var clock = new FakeClock();
        var log = new AuditLog(files, clock);
        for (int i = 0; i < 100; i++) {
            log.record(event("/topics/" + i, 403));
        }
        log.record(event("/topics/same", 200));
        log.record(event("/topics/same", 200));
        clock.advanceNanos(Duration.ofMinutes(1).toNanos());
        log.record(event("/topics/later", 403));
        log.record(event("/topics/later", 403));
        assertThat(backwards(files, 1_000)).hasSize(AuditLog.MAX_REPEATING_A_MINUTE + 3);
    }

    private static AuditLog.Event event(String path, int status) {
        return new AuditLog.Event(
                Principal.ANONYMOUS, "::1", "http", "DELETE", path, Map.of(), null, status);
    }

    private AuditFiles open(int mostFiles) {
        return new AuditFiles(disk, JSON, 100, mostFiles);
    }

    private static void append(AuditFiles files, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            files.append(JSON.createObjectNode().put("user", "a\nb"));
        }
    }

    private static List<Long> backwards(AuditFiles files, int limit) throws IOException {
        List<Long> ids = new ArrayList<>();
        for (Long older = Long.MAX_VALUE; older != null; ) {
            AuditFiles.Events page = files.before(older, limit, _ -> true);
            ids.addAll(ids(page.events()));
            older = page.older();
        }
        return ids;
    }

    private static List<Long> ids(List<JsonNode> events) {
        return events.stream().map(it -> it.path("id").asLong()).toList();
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }
}
