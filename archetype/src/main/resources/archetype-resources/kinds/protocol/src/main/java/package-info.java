/** An example protocol that publishes lines of text to topics. */
@NullMarked
package ${package};

import org.jspecify.annotations.NullMarked;
