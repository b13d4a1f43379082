// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.RemoteRootPut;
import io.mortise.kernel.metadata.MetadataRecord.TopicDeleted;
import io.mortise.spi.TopicId;
import io.mortise.spi.runtime.FileLayer;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Converts metadata images to and from the snapshot chunks that a backup stores. */
public final class ImageChunks {
    private ImageChunks() {}

    /**
     * Returns a snapshot of the image that contains only the topics in {@code kept}, and no claim
     * of an object store.
     *
     * @param roots replace all roots of the image, which are newer than the backup's logs
     */
    public static List<byte[]> of(
            MetadataImage image, Set<TopicId> kept, List<RemoteRootPut> roots, BackupGaps gaps) {
        List<MetadataRecord> others =
                image.topics().values().stream()
                        .map(TopicEntry::id)
                        .filter(id -> !kept.contains(id))
                        .<MetadataRecord>map(id -> new TopicDeleted(id.uuid()))
                        .toList();
        List<MetadataRecord> records = ImageRecords.between(MetadataImage.EMPTY, image);
        records.removeIf(
                it ->
                        it instanceof RemoteRootPut
                                || (it instanceof DefinitionPut put
                                        && put.plugin().equals(RemoteClaims.OWNER)
                                        && !put.name().equals(ForeignEpochs.NAME)));
        roots.stream()
                .filter(it -> image.topic(new TopicId(it.topic())) != null)
                .forEach(records::add);
        records.addAll(others);
        if (gaps.records() > 0) {
            records.add(gaps.toRecord());
        }
        return SnapshotCodec.write(
                Replay.apply(MetadataImage.EMPTY, records).withVersion(image.version()));
    }

    /**
     * Restores an image from snapshot chunks.
     *
     * @throws MetadataFormatException if the chunks are corrupt or in a newer format
     */
    public static MetadataImage read(List<byte[]> chunks) throws MetadataFormatException {
        return SnapshotCodec.read(chunks);
    }

    /**
     * Durably creates the files of a local metadata log whose initial state is the given snapshot.
     *
     * @param directory the log's directory, which is created if it is missing
     */
    public static void createLocalLog(FileLayer files, String directory, List<byte[]> chunks)
            throws IOException {
        files.createDirectories(directory);
        long index = Math.max(1, read(chunks).version());
        String path = directory + "/" + LocalFiles.snapshotName(index);
        SnapshotFile.write(files, directory, path, index, chunks);
    }
}
