// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.TopicId;
import io.mortise.spi.objects.ObjectStore;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The layout of the store. A key outside of it is never deleted. */
public final class StoreKeys {
    static final String BACKUPS = "backups/";
    static final String LOGS = "logs/";
    static final String EPOCHS = "epochs/";
    static final String ROOTS = "roots/";
    static final String PACKS = "packs/";

    /** The epoch of a key that is not part of the layout. */
    static final long FOREIGN = Long.MAX_VALUE;

    private static final int TOKEN_DIGITS = 16;
    private static final String COMPLETE = "/complete-";
    private static final Pattern LOG_OR_CLAIM =
            Pattern.compile(
                    "(?:epochs|roots|packs|logs/[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/\\d{1,9})/(\\d{1,18})-[0-9a-f]{16}");
    private static final Pattern BACKUP =
            Pattern.compile("backups/(\\d{1,18})/(?:complete|part)-[0-9a-f]{16}(?:-\\d+)?");

    private StoreKeys() {}

    static String ofTopic(TopicId topic) {
        return LOGS + topic.uuid() + "/";
    }

    static String ofPartition(TopicId topic, int partition) {
        return ofTopic(topic) + partition + "/";
    }

    static String ofLog(TieredLog log) {
        return ofPartition(log.info().logId().topicId(), log.info().logId().partition());
    }

    static String ofClaim(long epoch, long token) {
        return EPOCHS + String.format(Locale.ROOT, "%012d-%016x", epoch, token);
    }

    static String ofPack(PackId pack) {
        return PACKS + pack.epoch() + "-" + HexFormat.of().toHexDigits(pack.token());
    }

    /** Names a pack in any place, for operators. */
    static String describe(PackId pack) {
        return pack.isInStore()
                ? ofPack(pack)
                : "%d-%d of journal group %d".formatted(pack.epoch(), pack.token(), pack.place());
    }

    static long epoch(String key) {
        Matcher parts = (key.startsWith(BACKUPS) ? BACKUP : LOG_OR_CLAIM).matcher(key);
        return parts.matches() ? Long.parseLong(parts.group(1)) : FOREIGN;
    }

    /** Returns the random part of a log's key. */
    static long token(String key) {
        return HexFormat.fromHexDigitsToLong(key, key.length() - TOKEN_DIGITS, key.length());
    }

    static String folder(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    /** Returns the topic to which a log's key or folder belongs, or null if the image lacks it. */
    static @Nullable TopicEntry topic(MetadataImage image, String key) {
        return image.topic(new TopicId(UUID.fromString(key.split("/", -1)[1])));
    }

    static int partition(String key) {
        return Integer.parseInt(key.split("/", -1)[2]);
    }

    /** Returns the root of the partition to which a log's key or folder belongs. */
    static RemoteRoot root(MetadataImage image, String key) {
        TopicEntry topic = topic(image, key);
        return topic == null ? RemoteRoot.NONE : topic.root(partition(key));
    }

    public static String ofBackupCompletion(long epoch, long token) {
        return BACKUPS + epoch + COMPLETE + HexFormat.of().toHexDigits(token);
    }

    public static String ofBackupPart(String completion, long number) {
        return completion.replace(COMPLETE, "/part-") + "-" + number;
    }

    /**
     * Returns the completion of the newest complete backup, or null. A completion that has arrived
     * after its parts were deleted does not count.
     */
    public static @Nullable String newestBackup(ObjectStore store) throws IOException {
        Set<String> keys = new TreeSet<>();
        store.list(
                BACKUPS,
                key -> {
                    if (epoch(key) != FOREIGN && (key.contains(COMPLETE) || key.endsWith("-0"))) {
                        keys.add(key);
                    }
                });
        return keys.stream()
                .filter(it -> it.contains(COMPLETE) && keys.contains(ofBackupPart(it, 0)))
                .max(Comparator.comparingLong(StoreKeys::epoch))
                .orElse(null);
    }

    /** Returns true if a key below a prefix passes a test. */
    static boolean anyMatch(ObjectStore store, String prefix, Predicate<String> wanted)
            throws IOException {
        var found = new AtomicBoolean();
        store.list(prefix, key -> found.compareAndSet(false, wanted.test(key)));
        return found.get();
    }
}
