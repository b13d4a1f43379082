// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.builtin;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A cache of passwords whose check had the same result, so that a repeated one does not cost a slow
 * hash each time. Entries are MACs under a random key that exists only in this process. They never
 * become stale, because the MAC includes the stored credential that the password was checked
 * against. Thread-safe.
 */
final class CheckedPasswords {
    private static final int CAPACITY = 10_000;
    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key;
    private final Map<ByteBuffer, Boolean> known = new LinkedHashMap<>(16, 0.75f, true);

    CheckedPasswords(RandomGenerator random) {
        byte[] secret = new byte[32];
        random.nextBytes(secret);
        this.key = new SecretKeySpec(secret, ALGORITHM);
    }

    /**
     * Returns true if this password was added for this user and credential.
     *
     * @param credential the user's stored credential, or empty if the user does not exist
     */
    boolean contains(String name, String credential, byte[] password) {
        ByteBuffer mac = mac(name, credential, password);
        synchronized (this) {
            return known.get(mac) != null;
        }
    }

    void add(String name, String credential, byte[] password) {
        ByteBuffer mac = mac(name, credential, password);
        synchronized (this) {
            known.put(mac, true);
            if (known.size() > CAPACITY) {
                known.remove(known.keySet().iterator().next());
            }
        }
    }

    private ByteBuffer mac(String name, String credential, byte[] password) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            for (String text : new String[] {name, credential}) {
                byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
                mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes.length));
                mac.update(bytes);
            }
            return ByteBuffer.wrap(mac.doFinal(password));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    "the JDK does not provide the required algorithm " + ALGORITHM, e);
        }
    }
}
