// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { render } from "preact";
import { App } from "./App";
import "./style.css";

render(<App />, document.getElementById("app")!);
