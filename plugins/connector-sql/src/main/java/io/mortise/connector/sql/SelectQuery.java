// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

/** A compiled query without windows. */
record SelectQuery(
        PayloadFields fields,
        Evaluator<InputRow> where,
        Projection<InputRow> projection,
        CopiedFields copied) {}
