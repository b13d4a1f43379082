// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.TopicId;

import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The layout of the store. A key outside of it is never deleted. */
public final class StoreKeys {
    public static final String BACKUPS = "backups/";
    static final String LOGS = "logs/";
    static final String EPOCHS = "epochs/";

    /** The epoch of a key that is not part of the layout. */
    public static final long FOREIGN = Long.MAX_VALUE;

    private static final int TOKEN_DIGITS = 16;
    private static final Pattern LOG_OR_CLAIM =
            Pattern.compile(
                    "(?:epochs|logs/[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/\\d{1,9})/(\\d{1,18})-[0-9a-f]{16}");
    private static final Pattern BACKUP =
            Pattern.compile("backups/(\\d{1,18})/(?:complete|part)-[0-9a-f]{16}(?:-\\d+)?");

    private StoreKeys() {}

    static String ofTopic(TopicId topic) {
        return LOGS + topic.uuid() + "/";
    }

    static String ofPartition(TopicId topic, int partition) {
        return ofTopic(topic) + partition + "/";
    }

    static String ofClaim(long epoch, long token) {
        return EPOCHS + String.format(Locale.ROOT, "%012d-%016x", epoch, token);
    }

    public static long epoch(String key) {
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

    /** Returns the root of the partition to which a log's key belongs. */
    static RemoteRoot root(MetadataImage image, String key) {
        String[] names = key.split("/", -1);
        TopicEntry topic = image.topic(new TopicId(UUID.fromString(names[1])));
        return topic == null ? RemoteRoot.NONE : topic.root(Integer.parseInt(names[2]));
    }
}
