#!/usr/bin/python3
"""A Django project in one file. Its tables are those of django.contrib.auth."""
import os
import sys
import uuid

from django.conf import settings
from django.core.management import execute_from_command_line
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import path


def groups(request):
    from django.contrib.auth.models import Group
    if request.method == 'POST':
        Group.objects.create(name=uuid.uuid4().hex)
    return HttpResponse(str(Group.objects.count()))


urlpatterns = [path('groups', groups), path('healthz', lambda _: HttpResponse())]
settings.configure(
    ROOT_URLCONF=__name__, ALLOWED_HOSTS=['*'], SECRET_KEY='not secret', TIME_ZONE='UTC',
    INSTALLED_APPS=['django.contrib.auth', 'django.contrib.contenttypes'],
    DATABASES={'default': {'ENGINE': 'django.db.backends.postgresql', 'NAME': os.environ['PGDATABASE']}},
)
application = get_wsgi_application()

if __name__ == '__main__':
    execute_from_command_line(sys.argv)
