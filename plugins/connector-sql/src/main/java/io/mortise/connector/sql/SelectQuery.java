// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.List;

/**
 * A query that has one result for each row.
 *
 * @param keyVariesByRow true if the rows of one record can have different output keys
 */
record SelectQuery(
        InputPlan input,
        List<String> tables,
        Projection<InputRow> projection,
        CopiedFields copied,
        boolean keyVariesByRow,
        boolean filters)
        implements Query {}
