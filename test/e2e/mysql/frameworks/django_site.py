"""`migrate` runs the migrations of Django's own apps, and `use` writes rows and queries them in a named time zone."""
import os
import sys

import django
from django.apps import apps
from django.conf import settings
from django.core.management import call_command

settings.configure(
    SECRET_KEY='test', USE_TZ=True, TIME_ZONE=os.environ.get('TIME_ZONE', 'Europe/Berlin'),
    INSTALLED_APPS=['django.contrib.' + app for app in ('auth', 'contenttypes', 'flatpages', 'redirects', 'sessions', 'sites')],
    DATABASES={'default': {'ENGINE': 'django.db.backends.mysql', 'HOST': '127.0.0.1', 'OPTIONS': {'ssl': {'cipher': 'HIGH'}},
                           **{key: os.environ['DB_' + key] for key in ('PORT', 'NAME', 'USER', 'PASSWORD')}}})
django.setup()

if sys.argv[1] == 'migrate':
    call_command('migrate')
else:
    users = apps.get_model('auth.User').objects
    for name in ('ada', 'alan'):
        users.create(username=name).groups.create(name=name)
    print(users.filter(date_joined__hour__gte=0).count(), 'rows with Django', django.__version__)
