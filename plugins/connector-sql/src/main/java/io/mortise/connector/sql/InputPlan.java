// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.PublisherHeaders;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import java.util.List;

/**
 * The compiled FROM and WHERE of a query.
 *
 * @param arrays the arguments of UNNEST; the index of each is the slot of its element
 * @param historyCalls the calls that are evaluated for each row before WHERE, in this order
 * @param needsJson true if the query reads the value as JSON, and never as text or bytes
 */
record InputPlan(
        PayloadFields fields,
        List<Evaluator<InputRow>> arrays,
        List<HistoryCall> historyCalls,
        Evaluator<InputRow> where,
        boolean needsPublisher,
        boolean needsJson) {
    /** Returns the headers for a copy of a record, which does not reveal the publisher. */
    List<Header> copiedHeaders(SinkRecord record) {
        return needsPublisher
                ? record.headers().stream()
                        .filter(
                                it ->
                                        !it.name().equals(PublisherHeaders.CLIENT_ID)
                                                && !it.name().equals(PublisherHeaders.USER_NAME))
                        .toList()
                : record.headers();
    }
}
