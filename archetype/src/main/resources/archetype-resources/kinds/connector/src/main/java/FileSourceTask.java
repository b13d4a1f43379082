package ${package};

import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Reads complete lines from the file. The position of each record is the byte offset after the end
 * of its line.
 */
final class FileSourceTask implements SourceTask {
    private static final int BLOCK_BYTES = 1 << 16;
    private static final long LOOK_AGAIN_MILLIS = 100;

    private final Path file;
    private final String topic;
    private long next;

    FileSourceTask(Settings settings) {
        file = FileSettings.file(settings);
        topic = settings.text("topic");
    }

    @Override
    public void start(Map<String, String> positions) {
        next = Long.parseLong(positions.getOrDefault(file.toString(), "0"));
    }

    @Override
    public List<SourceRecord> poll() throws RetriableException, InterruptedException {
        List<SourceRecord> records = read();
        if (records.isEmpty()) {
            TimeUnit.MILLISECONDS.sleep(LOOK_AGAIN_MILLIS);
            records = read();
        }
        return records;
    }

    private List<SourceRecord> read() throws RetriableException {
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        try (FileChannel channel = FileChannel.open(file)) {
            channel.read(block, next);
        } catch (IOException e) {
            throw new RetriableException("cannot read " + file + ": " + e, e);
        }
        List<SourceRecord> records = new ArrayList<>();
        int begin = 0;
        for (int end = 0; end < block.position(); end++) {
            if (block.get(end) == '\n') {
                next += end + 1 - begin;
                records.add(record(Arrays.copyOfRange(block.array(), begin, end)));
                begin = end + 1;
            }
        }
        if (records.isEmpty() && !block.hasRemaining()) {
            throw new IllegalStateException("a line of " + file + " exceeds the read buffer");
        }
        return records;
    }

    private SourceRecord record(byte[] line) {
        var position = new SourcePosition(file.toString(), Long.toString(next));
        return new SourceRecord(topic, -1, -1, null, line, List.of(), position);
    }

    /** Does nothing, because the task keeps no file open between calls. */
    @Override
    public void stop() {}

    @Override
    public void close() {}
}
