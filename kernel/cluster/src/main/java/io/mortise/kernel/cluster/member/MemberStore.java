// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The files {@code identity} and {@code members}, which are written once and hold pairs of node id
 * and directory id, and the file {@code roster}. The getters do not block and may be called from
 * any thread.
 */
final class MemberStore {
    private static final int IDENTITY_MAGIC = 0x4D43_4944; // "MCID"
    private static final int MEMBERS_MAGIC = 0x4D43_4D42; // "MCMB"
    private static final int ROSTER_MAGIC = 0x4D43_524F; // "MCRO"
    private static final int VERSION = 1;
    private static final int PAIR_BYTES = Integer.BYTES + Long.BYTES;
    private static final Pattern DIRECTORY_ID = Pattern.compile("[0-9a-f]{16}");

    private final SmallFile membersFile;
    private final SmallFile rosterFile;
    private final SmallFile removedFile;
    private final SmallFile supersededFile;
    private final String directoryId;
    private volatile Map<Integer, String> members;

    private MemberStore(
            FileLayer files,
            SmallFile membersFile,
            String directoryId,
            Map<Integer, String> members) {
        this.rosterFile = new SmallFile(files, "", "roster", ROSTER_MAGIC, VERSION);
        this.removedFile = new SmallFile(files, "", "removed", ROSTER_MAGIC, VERSION);
        this.supersededFile = new SmallFile(files, "", "superseded", ROSTER_MAGIC, VERSION);
        this.membersFile = membersFile;
        this.directoryId = directoryId;
        this.members = members;
    }

    /**
     * Reads the files, and stores a new identity if neither exists.
     *
     * @throws RefusedException if a file is damaged or contradicts the configuration
     */
    static MemberStore open(FileLayer files, int nodeId, RandomGenerator random)
            throws IOException {
        var identityFile = new SmallFile(files, "", "identity", IDENTITY_MAGIC, VERSION);
        var membersFile = new SmallFile(files, "", "members", MEMBERS_MAGIC, VERSION);
        Map<Integer, String> identity = read(identityFile);
        Map<Integer, String> members = read(membersFile);
        if (identity.isEmpty()) {
            if (!members.isEmpty()) {
                throw damaged(identityFile, "is missing");
            }
            identity = Map.of(nodeId, HexFormat.of().toHexDigits(random.nextLong()));
            write(identityFile, identity);
        }
        String directoryId = identity.get(nodeId);
        if (directoryId == null) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "nodeId is %d, but this data directory belongs to node %d: correct nodeId, or use this node's own directory"
                            .formatted(nodeId, identity.keySet().iterator().next()));
        }
        if (!members.isEmpty()
                && !directoryId.equals(members.get(nodeId))
                && !files.exists("roster")) {
            throw damaged(identityFile, "does not match the file cluster/members");
        }
        return new MemberStore(files, membersFile, directoryId, members);
    }

    static boolean isDirectoryId(String text) {
        return DIRECTORY_ID.matcher(text).matches();
    }

    String directoryId() {
        return directoryId;
    }

    /**
     * Returns the founders' directory ids by node id, or an empty map if they are not stored yet.
     */
    Map<Integer, String> members() {
        return members;
    }

    /** Stores the member list. It becomes visible only when it is durable. */
    void storeMembers(Map<Integer, String> founders) throws IOException {
        write(membersFile, founders);
        members = Map.copyOf(founders);
    }

    @Nullable Roster readRoster() throws IOException {
        ByteBuffer body = rosterFile.read();
        if (body == null && rosterFile.exists()) {
            throw damaged(rosterFile, "is damaged");
        }
        return body == null ? null : Roster.parse(UTF_8.decode(body).toString());
    }

    void storeRoster(Roster roster) throws IOException {
        rosterFile.write(NodeJson.encode(roster));
    }

    /** Tells the command line why this node has stopped answering. */
    void markRemoved() throws IOException {
        removedFile.write(new byte[0]);
    }

    boolean isSuperseded() throws IOException {
        return supersededFile.exists();
    }

    void markSuperseded() throws IOException {
        supersededFile.write(new byte[0]);
    }

    private static Map<Integer, String> read(SmallFile file) throws IOException {
        if (!file.exists()) {
            return Map.of();
        }
        ByteBuffer body = file.read();
        if (body == null || !body.hasRemaining() || body.remaining() % PAIR_BYTES != 0) {
            throw damaged(file, "is damaged");
        }
        Map<Integer, String> pairs = new TreeMap<>();
        while (body.hasRemaining()) {
            pairs.put(body.getInt(), HexFormat.of().toHexDigits(body.getLong()));
        }
        return Map.copyOf(pairs);
    }

    private static void write(SmallFile file, Map<Integer, String> pairs) throws IOException {
        ByteBuffer body = ByteBuffer.allocate(pairs.size() * PAIR_BYTES);
        new TreeMap<>(pairs)
                .forEach(
                        (nodeId, id) ->
                                body.putInt(nodeId).putLong(HexFormat.fromHexDigitsToLong(id)));
        file.write(body.array());
    }

    private static RefusedException damaged(SmallFile file, String problem) {
        return new RefusedException(
                Reason.STORAGE_FAILED,
                "the file cluster/%s in the data directory %s. It is not recreated, because the node could then vote as a member that it is not: move the folder cluster out of the data directory, and the node returns as a new member"
                        .formatted(file.path(), problem));
    }
}
