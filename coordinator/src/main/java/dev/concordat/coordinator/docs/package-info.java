/** The documentation pages that ship with this build, served as HTML. This package does not depend on transactions. */
@NullMarked
package dev.concordat.coordinator.docs;

import org.jspecify.annotations.NullMarked;
