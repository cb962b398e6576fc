# SPDX-License-Identifier: Apache-2.0
"""Drivers that were copied from release 9c9e08b import asyncio under this name."""
import asyncio
import sys

sys.modules[__name__] = asyncio
