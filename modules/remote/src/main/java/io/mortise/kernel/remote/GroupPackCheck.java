// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.PackId;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tells an audit whether journal groups have packs. It verifies one body of each, because a group
 * that has returned to a snapshot gives the same tokens to other packs. Not thread-safe; blocks.
 */
final class GroupPackCheck {
    private static final int MAX_REMEMBERED = 100_000;

    private final RemoteAccess access;
    private final Set<PackId> verified = new HashSet<>();
    private final Map<Integer, String> unreadable = new TreeMap<>();

    GroupPackCheck(RemoteAccess access) {
        this.access = access;
    }

    /** Returns true if a stub's pack is lost. After a failure, it skips the rest of that group. */
    boolean isLost(BatchStub stub) {
        PackId pack = stub.pack();
        if (verified.contains(pack) || unreadable.containsKey(pack.place())) {
            return false;
        }
        try {
            access.groups().read(pack, stub.position(), stub.length(), it -> stub.matches(it, 0));
        } catch (NoSuchFileException _) {
            return true;
        } catch (IOException e) {
            unreadable.put(pack.place(), Tasks.describe(e));
            return false;
        }
        if (verified.size() == MAX_REMEMBERED) {
            verified.clear();
        }
        verified.add(pack);
        return false;
    }

    /** Describes the groups that could not be checked. */
    Collection<String> failures() {
        return unreadable.values();
    }
}
