"""Prints a line for each driver: its name, and its result of the query in the argument or its error."""
import asyncio
import os
import sys

import asyncpg
import psycopg
from sqlalchemy import text
from sqlalchemy.ext.asyncio import create_async_engine

QUERY = sys.argv[1]


async def with_psycopg() -> str:
    with psycopg.connect(os.environ['URI']) as connection:
        return connection.execute(QUERY).fetchone()[0]


async def with_asyncpg() -> str:
    connection = await asyncpg.connect(os.environ['URI'])
    return await connection.fetchval(QUERY)


async def with_sqlalchemy() -> str:
    async with create_async_engine(os.environ['COMPOSED']).connect() as connection:
        return await connection.scalar(text(QUERY))


for name, query in {'psycopg': with_psycopg, 'asyncpg': with_asyncpg, 'SQLAlchemy': with_sqlalchemy}.items():
    try:
        print(name, asyncio.run(query()))
    except Exception as error:
        print(name, repr(error))
