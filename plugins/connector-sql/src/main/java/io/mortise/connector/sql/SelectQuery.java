// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.List;

/** A query that has one result for each row. */
record SelectQuery(
        InputPlan input,
        List<String> tables,
        Projection<InputRow> projection,
        CopiedFields copied,
        boolean filters)
        implements Query {}
