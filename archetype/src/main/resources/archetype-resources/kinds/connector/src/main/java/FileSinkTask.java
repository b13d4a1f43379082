package ${package};

import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Writes records to the file in batches of lines. The lines are durable when {@link
 * FileSinkTask#put} returns.
 */
final class FileSinkTask implements SinkTask {
    private final Path file;
    private final boolean tolerant;
    private @Nullable FileChannel channel;

    FileSinkTask(Settings settings) {
        file = FileSettings.file(settings);
        tolerant = settings.text("errors.tolerance").equals("all");
    }

    /** Opens the file. Returns no positions, because the broker stores them for this sink. */
    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions)
            throws RetriableException {
        try {
            channel =
                    FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            return Map.of();
        } catch (IOException e) {
            throw new RetriableException("cannot open " + file + ": " + e, e);
        }
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections)
            throws RetriableException, RejectedRecordException {
        var lines = new ByteArrayOutputStream();
        var rejected = new ArrayList<RejectedRecord>();
        for (SinkRecord record : records) {
            byte[] value = record.value() == null ? new byte[0] : record.value();
            if (fits(value)) {
                lines.writeBytes(value);
                lines.write('\n');
                continue;
            }
            rejected.add(new RejectedRecord(record, "the value contains a line break"));
            if (!tolerant) {
                break;
            }
        }
        if (tolerant && !rejected.isEmpty()) {
            rejections.add(rejected); // Report them before their offsets are committed.
        }
        write(lines.toByteArray());
        if (!tolerant && !rejected.isEmpty()) {
            throw new RejectedRecordException(rejected.getFirst());
        }
    }

    private static boolean fits(byte[] value) {
        for (byte each : value) {
            if (each == '\n') {
                return false;
            }
        }
        return true;
    }

    private void write(byte[] lines) throws RetriableException {
        FileChannel open = channel;
        if (open == null) {
            throw new IllegalStateException("put was called before start");
        }
        try {
            ByteBuffer bytes = ByteBuffer.wrap(lines);
            while (bytes.hasRemaining()) {
                open.write(bytes);
            }
            open.force(true);
        } catch (IOException e) {
            throw new RetriableException("cannot write " + file + ": " + e, e);
        }
    }

    @Override
    public void stop() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException nothingUnwritten) {
            // No data is lost: put has already forced every record to disk.
        } finally {
            channel = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
