// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.reader;

import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.queue.QueueFilter;
import io.mortise.spi.queue.Selector;

/**
 * The stored form of a filter: the address filter, followed by a NUL character and the selector if
 * there is one.
 */
public final class FilterTexts {
    private FilterTexts() {}

    public static String write(QueueFilter filter) {
        String addresses = filter.addresses().text();
        return filter.selector() == null ? addresses : addresses + '\0' + filter.selector().text();
    }

    public static QueueFilter read(String text) {
        int end = text.indexOf('\0');
        return end < 0
                ? new QueueFilter(new AddressFilter(text))
                : new QueueFilter(
                        new AddressFilter(text.substring(0, end)),
                        new Selector(text.substring(end + 1)));
    }
}
