/** Measurement tools: latency, CPU time of process trees and paced load. */
@NullMarked
package io.cyxcloud.perf.measure;

import org.jspecify.annotations.NullMarked;
