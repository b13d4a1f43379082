// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Query } from "../api/client";
import { useResource, useSettled } from "../api/hooks";
import { route, setQuery } from "../route";
import { useStore } from "../store";
import { csv, download, jsonLines } from "../text/exports";
import { Search } from "./fields";
import { Await, Card, Empty } from "./layout";
import { attempt } from "./toasts";

export const PAGE_ROWS = 50;

/**
 * `number` aligns right, `wide` takes the room that is left, `minor` is left out on a phone.
 * `sort` is the order that a click on the title requests from the broker.
 */
export type Column<T> = [title: string, cell: (row: T) => ComponentChildren, classes?: string, sort?: string];

interface TableProps<T> {
  label: string;
  columns: (Column<T> | false)[];
  rows: T[];
  /** Keeps the focus with a row that moves. */
  rowKey?: (row: T) => string;
  empty?: ComponentChildren;
  /** A click anywhere in a row; the row needs a button for the keyboard. */
  onOpen?: (row: T) => void;
  /** The present order, in a list that the broker sorts. */
  sorted?: string;
}

/** Neither on a control nor the end of selecting text. */
const isPlainClick = (event: Event) => !(event.target as Element).closest("a, button") && !getSelection()?.toString();

export function Table<T>({ label, columns, rows, rowKey, empty, onOpen, sorted }: TableProps<T>) {
  if (!rows.length) return <>{empty}</>;
  const shown = columns.filter((column) => !!column);
  return (
    <div class="table" tabIndex={0} role="group" aria-label={label}>
      <table>
        <thead>
          <tr>
            {shown.map(([title, , classes, sort]) => (
              <th scope="col" class={classes} aria-sort={sort && sort === sorted ? "descending" : undefined}>
                {sort ? (
                  <button type="button" class="sort" onClick={() => setQuery({ sort: sort === sorted ? "" : sort })}>
                    {title}
                  </button>
                ) : (
                  title
                )}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr
              key={rowKey?.(row) ?? index}
              class={onOpen && "opens"}
              onClick={onOpen && ((event) => isPlainClick(event) && onOpen(row))}
            >
              {shown.map(([, cell, classes]) => (
                <td class={classes}>{cell(row)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function Pager({ page, previous, next }: { page: number; previous: () => void; next?: (() => void) | false }) {
  if (page === 0 && !next) return null;
  return (
    <div class="pager">
      <span>Page {page + 1}</span>
      <button type="button" disabled={page === 0} onClick={previous}>
        Previous
      </button>
      <button type="button" disabled={!next} onClick={next || undefined}>
        Next
      </button>
    </div>
  );
}

/** Where each page of a list began, to go back. It starts again when `filter` changes. */
export function useCursors(filter: string) {
  const [state, setState] = useState({ filter, cursors: [] as string[] });
  const cursors = state.filter === filter ? state.cursors : [];
  const pager = (next?: string | null | false) => (
    <Pager
      page={cursors.length}
      previous={() => setState({ filter, cursors: cursors.slice(0, -1) })}
      next={!!next && (() => next !== cursors.at(-1) && setState({ filter, cursors: [...cursors, next] }))}
    />
  );
  return { cursor: cursors.at(-1), pager };
}

const NO_MATCH = (
  <Empty title="Nothing matches">
    <p>Try a shorter search.</p>
  </Empty>
);

/** Rows that the broker sends all at once, in pages; with `searchIn`, searched too. */
export function LocalList<T>({ searchIn, ...table }: TableProps<T> & { searchIn?: (row: T) => string }) {
  const [search, setSearch] = useState("");
  const [wanted, setPage] = useState(0);
  const rows = searchIn
    ? table.rows.filter((row) => searchIn(row).toLowerCase().includes(search.toLowerCase()))
    : table.rows;
  const page = Math.max(0, Math.min(wanted, Math.ceil(rows.length / PAGE_ROWS) - 1));
  const end = (page + 1) * PAGE_ROWS;
  return (
    <>
      {searchIn && table.rows.length > 0 && (
        <div class="toolbar">
          <Search
            label={`Search ${table.label.toLowerCase()}`}
            value={search}
            onChange={(text) => {
              setSearch(text);
              setPage(0);
            }}
          />
        </div>
      )}
      <Table {...table} rows={rows.slice(end - PAGE_ROWS, end)} empty={table.rows.length ? NO_MATCH : table.empty} />
      <Pager page={page} previous={() => setPage(page - 1)} next={rows.length > end && (() => setPage(page + 1))} />
    </>
  );
}

interface RemoteProps<T> extends Omit<TableProps<T>, "rows"> {
  /** The resource, and the member of its answer that has the rows. */
  name: string;
  /** The resource, if it is not `/NAME`. */
  resource?: string;
  query?: Query;
  /** The parameter that takes the search, and the label of its field; false if the list has no search. */
  search?: [parameter: string, label: string] | false;
  filters?: ComponentChildren;
  shows?: (row: T) => boolean;
  /** Shown above the rows, from the other members of the answer. */
  notes?: (page: Record<string, unknown>) => ComponentChildren;
}

/** A list that the broker searches, sorts and cuts into pages. The search and the order are part of the address. */
export function RemoteList<T>(props: RemoteProps<T>) {
  const { name, resource = `/${name}`, query, filters, notes, shows = () => true, ...table } = props;
  const { search = ["search", `Search ${table.label.toLowerCase()}`] } = props;
  const typed = useStore(route).query.get("search") ?? "";
  const settled = useSettled(typed);
  const filter = { ...query, ...(search && { [search[0]]: settled }) };
  const sort = route.value.query.get("sort") ?? undefined;
  const { cursor, pager } = useCursors(JSON.stringify([filter, sort]));
  const loaded = useResource<Record<string, unknown>>(resource, { ...filter, sort, limit: PAGE_ROWS, after: cursor });
  return (
    <Card>
      {search && (
        <div class="toolbar">
          <Search label={search[1]} value={typed} onChange={(text) => setQuery({ search: text })} />
          {filters}
        </div>
      )}
      <Await loaded={loaded}>
        {(page) => (
          <>
            {notes?.(page)}
            <Table
              {...table}
              sorted={sort}
              rows={(page[name] as T[]).filter(shows)}
              empty={
                Object.entries(filter).some(([key, value]) => value && key !== "valueBytes") ? NO_MATCH : table.empty
              }
            />
            {pager(page.next as string | null)}
          </>
        )}
      </Await>
    </Card>
  );
}

interface ExportProps<T> {
  name: string;
  rows: () => Promise<T[]>;
  columns: string[];
  forCsv: (row: T) => object;
}

/** Saves rows as a file: as the API has them, or for a spreadsheet. */
export function Export<T extends object>({ name, rows, columns, forCsv }: ExportProps<T>) {
  return (
    <>
      <button type="button" onClick={() => attempt(async () => download(`${name}.jsonl`, jsonLines(await rows())))}>
        Export JSON lines
      </button>
      <button
        type="button"
        onClick={() => attempt(async () => download(`${name}.csv`, csv(columns, (await rows()).map(forCsv))))}
      >
        Export CSV
      </button>
    </>
  );
}
